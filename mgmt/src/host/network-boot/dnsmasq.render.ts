import { formatAddress, netmask, parseSubnet } from '../../core/lib/ip.ts'
import type { PxeConfig } from './pxe.schema.ts'

/** Settings of the DHCP and TFTP server for network boot. */
export interface DhcpSpec {
  /** The only interface it listens on. */
  interface: string
  /** The host's address there, in CIDR notation. */
  cidr: string
  /** Base URL of the HTTP server, without a trailing slash. */
  base: string
  dhcp: PxeConfig['dhcp']
}

export interface DhcpPaths {
  /** Only contains `ipxe.efi`. */
  tftpRoot: string
  leaseFile: string
}

/** Name of the boot loader, over TFTP and HTTP. */
export const LOADER = 'ipxe.efi'

const MAX_LEASES = 1_024

/** Client architectures (RFC 4578 and IANA's registry): UEFI on x86-64 over PXE, with two numbers, and over HTTP. */
const MATCHES = ['set:efi,option:client-arch,7', 'set:efi,option:client-arch,9', 'set:http,option:client-arch,16']

/**
 * dnsmasq's configuration for network boot. All values are addresses, paths and generated names, never text from users.
 * It only responds to network boot clients; other DHCP clients are ignored in `proxy` mode.
 */
export function renderDnsmasq({ interface: name, cidr, base, dhcp }: DhcpSpec, paths: DhcpPaths): string {
  const [address = ''] = cidr.split('/')
  const subnet = parseSubnet(cidr)
  const loader = `tag:efi,tag:!ipxe,${LOADER}`
  const proxy = [
    `dhcp-range=${formatAddress(subnet.first)},proxy,${netmask(subnet)}`,
    'dhcp-ignore=tag:!efi,tag:!http',
    // Without this option, a DHCP proxy ignores clients that boot over HTTP.
    'dhcp-pxe-vendor=PXEClient,HTTPClient',
    // The firmware repeats its request on port 4011 for these services.
    ...['x86-64_EFI', 'BC_EFI'].map(kind => `pxe-service=tag:efi,tag:!ipxe,${kind},LimiQuantix,${LOADER}`),
  ]
  const full = (range: { rangeStart: string; rangeEnd: string }) => [
    `dhcp-range=${range.rangeStart},${range.rangeEnd},${netmask(subnet)},1h`,
    `dhcp-lease-max=${MAX_LEASES}`,
    // An isolated network has no gateway, and dnsmasq would announce itself.
    'dhcp-option=option:router',
    'dhcp-option=option:dns-server',
    'dhcp-option-force=tag:http,tag:!ipxe,option:vendor-class,HTTPClient',
  ]
  return [
    '# Network boot. Written by limiquantixd; changes are lost.',
    'port=0',
    `interface=${name}`,
    'except-interface=lo',
    'bind-dynamic',
    'no-hosts',
    'no-resolv',
    'no-ping',
    'log-dhcp',
    'enable-tftp',
    `tftp-root=${paths.tftpRoot}`,
    'tftp-no-fail',
    ...MATCHES.map(match => `dhcp-match=${match}`),
    'dhcp-userclass=set:ipxe,iPXE',
    ...(dhcp.mode === 'proxy' ? proxy : full(dhcp)),
    `dhcp-boot=${loader},,${address}`,
    `dhcp-boot=tag:http,tag:!ipxe,${base}/${LOADER}`,
    `dhcp-boot=tag:ipxe,${base}/boot.ipxe`,
    `dhcp-leasefile=${paths.leaseFile}`,
    'pid-file=',
    '',
  ].join('\n')
}
