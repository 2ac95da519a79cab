/** Each host has a default pool and a NAT network, which get a suffix when it joins a cluster (ADR 112). Pure. */

/** "local" for a name with the suffixes of a join: a host's name, digits of its id, a number. Users' names have none. */
export function stemOf(name: string, hostName: string): string | undefined {
  const [, stem, suffix = ''] = /^(local|nat)(-.+)?$/.exec(name) ?? []
  const isOfJoin = (text: string) => /^(-(limiquantix|localhost|[\da-f]{6}|\d+))*$/.test(text)
  return isOfJoin(suffix) || isOfJoin(suffix.replaceAll(`-${hostName}`, '')) ? stem : undefined
}

/** As the UI shows it, and as requests accept it: "local on bravo". */
export const nameOnHost = (name: string, hostName: string): string => `${stemOf(name, hostName) ?? name} on ${hostName}`
