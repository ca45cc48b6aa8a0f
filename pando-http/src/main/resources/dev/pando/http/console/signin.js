// Asks for the token: when the server first requires it or has rejected one, and whenever the user presses the button.

import { token } from "./api.js";
import { askToken, inWords } from "./dialogs.js";

/**
 * @param {string} server "member" or "host"
 * @param {() => void} reload called after a token is entered
 * @returns {(problem: object) => object} a function to call on each 401 response, which returns the headline to show
 */
export function signIn(button, server, reload) {
  const reason = `Enter your token from the access policy, or the first line of the ${server}'s --http-token-file or --http-read-token-file. It is kept until you close this tab.`;
  const rejection = () => (token.rejection === null ? "" : `The token was not accepted. ${token.rejection}`);
  let asked = false;
  const ask = () => {
    asked = true;
    askToken(reason, rejection(), (given) => {
      token.set(given);
      asked = false;
      reload();
    });
  };
  button.addEventListener("click", ask);
  return (problem) => {
    const acceptsToken = problem.credential !== "certificate";
    button.hidden = !acceptsToken;
    if (acceptsToken && !asked && !token.get()) {
      ask();
    }
    const title = `This ${server} requires a ${acceptsToken ? "token" : "client certificate"}`;
    return { level: "warning", title, detail: (acceptsToken && rejection()) || inWords(problem), remedy: "" };
  };
}
