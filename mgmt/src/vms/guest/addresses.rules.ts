import { staticAddressesOf } from '../../model/guest/networks.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { Guest } from './guest.schema.ts'

/** The networks that a guest creates for its own containers and VMs. Every such guest may have the same addresses there. */
const INTERNAL =
  /^(docker|br-[0-9a-f]{12}$|podman|cni|flannel|cali|cilium|kube-|nodelocaldns|tunl|vxlan\.calico|weave|virbr|lx[cd]br|incusbr|vEthernet \((nat|WSL|Default Switch))/

const ipv4First = (addresses: readonly string[]) =>
  addresses.toSorted((a, b) => Number(a.includes(':')) - Number(b.includes(':')))

/**
 * The addresses under which a VM may be reached, by adapter: static, leased, and reported ones. Then those of other interfaces.
 * While it `isBooting`, a static address does not take the place of an earlier adapter's lease: scripts wait for the first one.
 */
export function addressesOfVm(
  config: Pick<VmConfig, 'cloudInit' | 'template'> & { nics: readonly { mac: string }[] },
  leasedTo: (mac: string) => readonly string[],
  interfaces: Guest['interfaces'] = [],
  isBooting = false,
): string[] {
  const { nics, template } = config
  const adapterOf = ({ mac }: Guest['interfaces'][number]) => nics.findIndex(nic => nic.mac === mac?.toLowerCase())
  const hasFirst = staticAddressesOf(config, 0).length + leasedTo(nics[0]?.mac ?? '').length > 0
  const ofAdapters = nics.flatMap(({ mac }, index) =>
    ipv4First([
      ...(template || (isBooting && !hasFirst) ? [] : staticAddressesOf(config, index)),
      ...leasedTo(mac),
      ...interfaces.flatMap(each => (adapterOf(each) === index ? each.addresses : [])),
    ]),
  )
  const others = interfaces.filter(each => adapterOf(each) < 0 && !INTERNAL.test(each.name))
  return [...new Set([...ofAdapters, ...others.flatMap(({ addresses }) => ipv4First(addresses))])]
}
