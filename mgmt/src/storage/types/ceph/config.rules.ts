/** Ceph configuration files and keyrings. Pure. */

/** A user or a daemon. Without capabilities, the file is only for the client that uses the key. */
export interface KeyOf {
  name: string
  key: string
  capabilities?: Readonly<Record<string, string>>
}

export const keyring = (keys: readonly KeyOf[]): string =>
  keys
    .map(({ name, key, capabilities = {} }) =>
      [`[${name}]`, `\tkey = ${key}`, ...Object.entries(capabilities).map(([of, may]) => `\tcaps ${of} = "${may}"`)]
        .map(line => `${line}\n`)
        .join(''),
    )
    .join('')

/** The same settings with other monitors. */
export const withMonitors = (text: string, monitors: readonly string[]): string =>
  text.replace(/^mon host = .*$/m, `mon host = ${monitors.join(',')}`)

const ADDRESS = /^public addr = (.*)$/m

/** The monitors and the host address in a configuration file. */
export const monitorsIn = (text: string): string[] => /^mon host = (.*)$/m.exec(text)?.[1]?.split(',') ?? []
export const addressIn = (text: string): string | undefined => ADDRESS.exec(text)?.[1]

/** The same settings with another address of the host, which is in `subnet` unless it is in the management network. */
export function withAddress(text: string, address: string, subnet?: string): string {
  // A daemon would otherwise take the address from which it reaches a monitor, and those may be in the former network.
  const isPinned = subnet === undefined && /^public network = |^\[global\]\npublic addr = /m.test(text)
  const global = { ...(isPinned && { 'public addr': address }), ...bindingTo(address, subnet) }
  return text
    .replace(/^(\[global\]\n)public addr = .*\n/m, '$1')
    .replace(ADDRESS, `public addr = ${address}`)
    .replace(/^(public network|ms bind ipv[46]) = .*\n/gm, '')
    .replace('[global]\n', settings({ global }))
}

/** The settings by which all daemons of a host choose their address. */
export const bindingTo = (address: string, subnet: string | undefined): Record<string, string> => ({
  ...(subnet !== undefined && { 'public network': subnet }),
  ...(address.includes(':') && { 'ms bind ipv6': 'true', 'ms bind ipv4': 'false' }),
})

export const withMemoryTarget = (text: string, bytes: number): string =>
  text.replace(/^osd memory target = .*$/m, `osd memory target = ${bytes}`)

/** A settings file: sections with their lines. */
export const settings = (sections: Readonly<Record<string, Readonly<Record<string, string | number>>>>): string =>
  Object.entries(sections)
    .map(([section, values]) =>
      [`[${section}]`, ...Object.entries(values).map(([name, value]) => `${name} = ${value}`)]
        .map(line => `${line}\n`)
        .join(''),
    )
    .join('')
