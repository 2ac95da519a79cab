import type { Host } from '../../../../mgmt/api-types.ts'
import { TextLink } from '../../components/Link.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { paths } from '../../util/paths.ts'

/** By the manufacturer and product that their firmware reports. */
const HYPERVISORS = [
  { system: /^VMware/, name: 'VMware', setting: 'its port group accepts promiscuous mode and forged transmits' },
  {
    system: /^Microsoft.* Virtual Machine/,
    name: 'Hyper-V',
    setting: 'MAC address spoofing is enabled for its adapter',
  },
  { system: /VirtualBox/, name: 'VirtualBox', setting: 'the promiscuous mode of its adapter is Allow All' },
  { system: /^QEMU/, name: 'QEMU or Proxmox VE', setting: 'its adapter is bridged and has no MAC filter' },
]

/** An outer hypervisor drops the packets of our VMs, because it does not know their MAC addresses. */
export function NestedNotice({ host }: { host: Host }) {
  const { vendor, product } = host.state.system
  const outer = HYPERVISORS.find(({ system }) => system.test(`${vendor} ${product}`))
  if (outer === undefined) return null
  return (
    <Notice tone="info" title={`This host is a VM in ${outer.name}`}>
      Its own VMs only reach the physical network if {outer.setting}. See{' '}
      <TextLink href={paths.help('nested')}>Inside another hypervisor</TextLink>.
    </Notice>
  )
}
