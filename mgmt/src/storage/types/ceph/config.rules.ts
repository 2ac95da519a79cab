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

/** The same settings with another address of the host. */
export const withAddress = (text: string, address: string): string => text.replace(ADDRESS, `public addr = ${address}`)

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
