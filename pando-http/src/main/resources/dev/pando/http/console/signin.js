// Asks for the token: once when the server first requires it, and whenever the user presses the button.

import { token } from "./api.js";
import { askToken, inWords } from "./dialogs.js";

/**
 * @param {string} server "member" or "host"
 * @param {() => void} reload called after a token is entered
 * @returns {(problem: object) => object} a function to call on each 401 response, which returns the headline to show
 */
export function signIn(button, server, reload) {
  let asked = false;
  const ask = () =>
    askToken(`Enter your token from the access policy, or the first line of the ${server}'s --http-token-file or --http-read-token-file. It is kept until you close this tab.`, (given) => {
      token.set(given);
      asked = false;
      reload();
    });
  button.addEventListener("click", ask);
  return (problem) => {
    const acceptsToken = problem.credential !== "certificate";
    button.hidden = !acceptsToken;
    if (acceptsToken && !asked) {
      asked = true;
      ask();
    }
    return { level: "warning", title: `This ${server} requires a ${acceptsToken ? "token" : "client certificate"}`, detail: inWords(problem), remedy: "" };
  };
}
