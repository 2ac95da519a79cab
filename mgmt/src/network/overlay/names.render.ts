import type { Named } from './names.rules.ts'
import { DOMAIN, resolvable } from './ovn.render.ts'

/** The files from which the dnsmasq of an overlay network reads the names of VMs. */
export const nameFilesOf = (dhcpDir: string, networkId: string) => ({
  hosts: `${dhcpDir}/${networkId}.hosts`,
  servers: `${dhcpDir}/${networkId}.servers`,
})

/**
 * OVN responds to A queries, but cannot say that a name exists without an IPv6 address, which musl waits for. dnsmasq
 * can. The rest of the domain is still forwarded, because the site may use it too.
 */
export function renderNames(all: readonly Named[]): { hosts: string; servers: string } {
  const names = [...new Map(resolvable(all).map(({ name, addresses }) => [name, addresses]))]
  return {
    hosts: names.flatMap(([name, addresses]) => addresses.map(each => `${each} ${name}.${DOMAIN} ${name}\n`)).join(''),
    // The first line also matches subdomains, which the second returns to the usual servers.
    servers: names.map(([name]) => `server=/${name}.${DOMAIN}/\nserver=/*.${name}.${DOMAIN}/#\n`).join(''),
  }
}
