import type { Virsh } from './virsh.ts'

/** The first question makes libvirt probe QEMU, which takes long under emulation. */
const PROBE_MS = 120_000

/** The CPU that a host can give its guests, in libvirt's names. */
export interface HypervisorCpu {
  vendor: string
  /** The closest named model. */
  model: string
  features: string[]
  /** Features of that model which the host lacks. */
  missing: string[]
}

/** Parses the output of `hypervisor-cpu-baseline --features`. */
export function parseHypervisorCpu(xml: string): HypervisorCpu {
  const textOf = (name: string) => new RegExp(`<${name}\\b[^>]*>([^<]+)</${name}>`).exec(xml)?.[1]
  const featuresWith = (policy: string) =>
    [...xml.matchAll(new RegExp(`<feature policy='${policy}' name='([^']+)'`, 'g'))].flatMap(([, name]) => name ?? [])
  const [vendor, model, features] = [textOf('vendor'), textOf('model'), featuresWith('require')]
  if (vendor === undefined || model === undefined || features.length === 0)
    throw new Error(`libvirt describes no CPU: ${xml.slice(0, 200)}`)
  return { vendor, model, features, missing: featuresWith('disable') }
}

/** What QEMU and KVM offer here, which is less than the CPU has, without the features that prevent live migration. */
export async function readHypervisorCpu(virsh: Virsh): Promise<HypervisorCpu> {
  const ask = (name: string, args: string[]) =>
    virsh.alone(name, [...args, '--virttype', 'kvm'], { timeoutMs: PROBE_MS })
  const expand = (file: string) => ask('hypervisor-cpu-baseline', [file, '--features', '--migratable'])
  return parseHypervisorCpu(await virsh.withFile(await ask('domcapabilities', []), expand))
}
