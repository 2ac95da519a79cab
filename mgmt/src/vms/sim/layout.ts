import { alias } from '../domain-xml/spec.ts'
import type { Layout } from '../layout/layout.schema.ts'
import type { VmSpec } from '../vm.driver.ts'

/** As in libvirt, adapters and disks keep their ports, and new ones get the first free ones, adapters first. */
export function simLayout({ nics, disks }: VmSpec, before: Layout | undefined): Layout {
  const aliases = [...nics.map(({ id }) => alias.nic(id)), ...disks.map(({ id }) => alias.disk(id))]
  const devices = Object.fromEntries(Object.entries(before?.devices ?? {}).filter(([key]) => aliases.includes(key)))
  const isTaken = (port: number) => Object.values(devices).some(({ pci }) => pci?.[0] === port)
  let port = 1
  for (const key of aliases) {
    while (isTaken(port)) port++
    devices[key] ??= { pci: [port, 0, 0] }
  }
  return { machine: 'pc-q35-10.0', lastPort: aliases.length, controllers: [], devices }
}
