import { freemem, totalmem } from 'node:os'
import { askForLockedImage } from '../../system/libvirt/libvirt-files.ts'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import { readKvmHost } from '../../system/machine/kvm-host.ts'
import { withoutChains, withVariables } from '../domain-xml/patch.ts'
import { forOneRun, upToDate } from '../domain-xml/start.ts'
import { awaitStart, startMsOf } from './deadlines.ts'
import { withCaches } from './disk-caches.ts'
import { onOwnNodes } from './host-nodes.ts'
import { refuseNeededDevices } from './pci.ts'

export const hostMemory = async () => ({ totalMiB: totalmem() / 1024 ** 2, availableMiB: freemem() / 1024 ** 2 })

/** Starts a defined domain, with the settings that only apply to this run. `extend` adds to those. */
export async function startDomain(
  virsh: Virsh,
  id: string,
  extend = (xml: string) => xml,
  { paused = false } = {},
): Promise<void> {
  const { xml, isSaved } = await virsh.nextStart(id)
  const permanent = upToDate(withoutChains(xml) ?? xml)
  await refuseNeededDevices(permanent)
  if (permanent !== xml) await virsh.define(permanent)
  const withNewVariables = withVariables(permanent)
  const running = extend(await withCaches(forOneRun(permanent, await readKvmHost())))
  const options = { newVariables: withNewVariables !== undefined, paused, timeoutMs: startMsOf(running) }
  await onOwnNodes(id, running, async placed => {
    // Earlier versions could not change a definition that has the settings of the running VM.
    const start = placed === permanent || isSaved ? virsh.start(id, options) : virsh.startOnce(placed, options)
    await awaitStart(virsh, id, start, options.timeoutMs).catch(askForLockedImage)
  })
  if (withNewVariables !== undefined) await virsh.define(withNewVariables)
}
