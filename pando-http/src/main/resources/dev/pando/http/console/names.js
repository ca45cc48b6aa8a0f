// Display names for members: the part of each address that distinguishes it from the others.

/** Returns display names by member id: ":10241", "node-2", or the whole address. */
export function names(members) {
  const addresses = members.map((member) => split(member.address));
  const hosts = new Set(addresses.map(([host]) => host));
  const ports = new Set(addresses.map(([, port]) => port));
  const domain = hosts.size > 1 ? commonDomain([...hosts]) : "";
  const short = ([host, port]) => {
    if (members.length > 1 && hosts.size === 1) {
      return `:${port}`;
    }
    const name = host.slice(0, host.length - domain.length);
    return ports.size === 1 && hosts.size > 1 ? name : `${name}:${port}`;
  };
  return new Map(members.map((member, i) => [member.id, short(addresses[i])]));
}

function split(address) {
  const colon = address.lastIndexOf(":");
  return [address.slice(0, colon), address.slice(colon + 1)];
}

/** Returns the hosts' common suffix: ".example.com" for "a.example.com" and "b.example.com". Empty for IP addresses. */
function commonDomain(hosts) {
  if (hosts.some((host) => /^[\d.]+$|:/.test(host))) {
    return "";
  }
  const labels = hosts.map((host) => host.split(".").reverse());
  let same = 0;
  while (labels.every((each) => each.length > same + 1 && each[same] === labels[0][same])) {
    same++;
  }
  return same === 0 ? "" : `.${labels[0].slice(0, same).reverse().join(".")}`;
}
