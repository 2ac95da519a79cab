import { type El, elements, find, parseXml, writeXml } from '../../core/lib/xml.ts'
import type { KvmHost } from '../../system/machine/kvm-host.ts'
import { setAddressBits, useHostAddressBits } from './address-bits.ts'
import { addNumaNodes, pinCpus } from './cpu-layout.ts'
import { ERROR_POLICY } from './devices.ts'
import { keepingClusters, setDiscardGranularity } from './disk-space.ts'
import { addEnlightenments } from './enlightenments.ts'
import { useHugePages } from './huge-pages.ts'
import { withMemoryHotplug } from './memory-hotplug.ts'
import { setNesting } from './nesting.ts'
import { ourNics, withReceiveRing } from './network-queues.ts'
import { addParavirtualFeatures } from './paravirtual.ts'
import { setPartition } from './partition.ts'
import { keepPagesPrivate } from './private-pages.ts'
import { alias, aliasOf } from './spec.ts'
import { removeStartTime } from './start-time.ts'

const ourDisks = (root: El): El[] =>
  elements(find(root, 'devices'), 'disk').filter(disk => aliasOf(disk).startsWith(alias.disk('')))

/** The same text when `change` has no effect. */
function edited(xml: string, change: (root: El) => void): string {
  const root = parseXml(xml)
  const before = writeXml(root)
  change(root)
  const after = writeXml(root)
  return after === before ? xml : after
}

/** Adds the settings that a definition of an earlier version lacks. */
export const upToDate = (xml: string): string =>
  edited(xml, root => {
    setAddressBits(root)
    for (const disk of ourDisks(root)) {
      const driver = find(disk, 'driver')
      if (driver !== undefined) driver.attributes.error_policy ??= ERROR_POLICY
    }
  })

/** The definition for a VM that continues from saved memory; see `keepingClusters`. */
export const withKeptClusters = (xml: string): string => edited(xml, root => ourDisks(root).forEach(keepingClusters))

/** A revert begins a new run, even if the saved one had been migrated. */
export const withoutStartTime = (xml: string): string => edited(xml, removeStartTime)

/** A saved VM may have been in another resource pool. */
export const withPartition = (xml: string, partition: string | undefined): string =>
  edited(xml, root => setPartition(root, partition))

/** The definition for one run of the VM. Live migration and saved memory keep it, so a guest sees no change until its next start. */
export const forOneRun = (xml: string, host: KvmHost = { hasNestedVtx: false }): string =>
  edited(withMemoryHotplug(xml) ?? xml, root => {
    for (const disk of ourDisks(root)) setDiscardGranularity(root, keepingClusters(disk))
    ourNics(root).forEach(withReceiveRing)
    addNumaNodes(root)
    pinCpus(root)
    useHugePages(root)
    keepPagesPrivate(root)
    addParavirtualFeatures(root)
    setNesting(root)
    addEnlightenments(root, host.hasNestedVtx)
    useHostAddressBits(root, host.iommuBits)
  })
