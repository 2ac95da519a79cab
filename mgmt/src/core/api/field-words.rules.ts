/* The fields of the API and their mistakes in words, for the service and its clients. */

const CAPITALS =
  'acme bmc ca chap cpu dhcp dn dns gpu ha id iops ip iqn ldap mac mtu nqn ntp numa pci smtp ssh tls tpm url usb uuid vlan vm vpn'
const WORDS = new Map([
  ...CAPITALS.split(' ').flatMap(word =>
    [word, `${word}s`].map(each => [each, word.toUpperCase() + each.slice(word.length)] as const),
  ),
  ['vcpus', 'vCPUs'],
  ['nic', 'adapter'],
  ['nics', 'adapters'],
  ['cdrom', 'CD-ROM'],
  ['cdroms', 'CD-ROMs'],
])

/** `dnsServers` becomes "DNS servers", `poolId` "pool", and `memoryMiB` "memory (MiB)". */
export function wordsOfKey(key: string): string {
  const [, name = key, unit] = /^(.+?)(MiB|GiB)?$/.exec(key.replace(/(?<=.)Id(s?)$/, '$1')) ?? []
  const words = name
    .replace(/([a-z])([A-Z])/g, (_, last, first) => `${last} ${first.toLowerCase()}`)
    .replace(/[a-z]+/g, word => WORDS.get(word) ?? word)
    .replace('cloud init', 'cloud-init settings')
    .replace(/(?<=[a-z])6$/, ' (IPv6)')
  return unit === undefined ? words : `${words} (${unit})`
}

export const singular = (words: string): string =>
  words
    .replace(/ies$/, 'y')
    .replace(/(ss|sh|ch|x)es$/, '$1')
    .replace(/(?<![su])s$/, '')

/** `config.portForwards.0.port` becomes "the port of port forward 1". */
export function wordsOfPath(path: string): string {
  const parts: string[] = []
  let key = 'entry'
  for (const segment of path.split('.').filter(each => each !== '' && each !== 'config')) {
    if (/^\d+$/.test(segment)) parts[Math.max(0, parts.length - 1)] = `${singular(key)} ${Number(segment) + 1}`
    else {
      key = wordsOfKey(segment)
      parts.push(`the ${key}`)
    }
  }
  return parts.reverse().join(' of ') || 'the request'
}

/** A message of a schema, such as "must not be empty", with a subject and a full stop. */
const asClause = (message: string) =>
  message.replace(/^(?=(is|has|does|must|contains|would) )/, 'it ').replace(/(?<![.?!])$/, '.')

/** The message of an issue as it is shown below its field. */
export const asSentence = (message: string): string =>
  asClause(message).replace(/^[a-z]+(?= )/, word => word.charAt(0).toUpperCase() + word.slice(1))

/** An issue for those who do not see its field. */
export const describeIssue = (path: string, message: string): string =>
  `Check ${wordsOfPath(path)}: ${asClause(message)}`
