/** Frames that the test guests have no tools to send, in hexadecimal. */

const hexOf = (value: number, bytes: number) => value.toString(16).padStart(2 * bytes, '0')
const ofMac = (mac: string) => mac.replaceAll(':', '')
const ofIpv4 = (address: string) => Buffer.from(address.split('.').map(Number)).toString('hex')

function checksum(hex: string): string {
  let sum = (hex.match(/.{4}/g) ?? []).reduce((total, word) => total + Number.parseInt(word, 16), 0)
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >> 16)
  return hexOf(~sum & 0xffff, 2)
}

/** Announces fe80::bad to all nodes as their router. */
export function routerAdvertisement(mac: string): string {
  const addresses = `fe80${'0'.repeat(25)}badff02${'0'.repeat(27)}1`
  const message = (sum: string) => `8600${sum}40000708${'0'.repeat(16)}`
  return `333300000001${ofMac(mac)}86dd6000000000103aff${addresses}${message(checksum(`${addresses}0010003a${message('0000')}`))}`
}

type Station = { mac: string; address: string }

/** `sender` gives up the lease of `client`. */
export function dhcpRelease(sender: Station, client: Station, server: Station): string {
  const fixed = `01010600${'0'.repeat(16)}${ofIpv4(client.address)}${'0'.repeat(24)}${ofMac(client.mac)}`
  const message = `${fixed.padEnd(2 * 236, '0')}638253633501073604${ofIpv4(server.address)}ff`.padEnd(2 * 300, '0')
  const header = (sum: string) => `45000148000000004011${sum}${ofIpv4(sender.address)}${ofIpv4(server.address)}`
  return `${ofMac(server.mac)}${ofMac(sender.mac)}0800${header(checksum(header('0000')))}0044004301340000${message}`
}
