import { z } from 'zod'
import type { Virsh } from './virsh.ts'
import { monitor } from './virsh-monitor.ts'

const Named = z.object({ name: z.string().optional() })
const Nodes = z.array(
  z.object({
    'dirty-bitmaps': z.array(Named.extend({ persistent: z.boolean() })).default([]),
    image: z.object({
      'format-specific': z.object({ data: z.object({ bitmaps: z.array(Named).optional() }) }).optional(),
    }),
  }),
)

/** QEMU writes a new bitmap to its qcow2 file only when it closes the file, or hands it over. */
async function hasUnstoredBitmap(virsh: Virsh, domain: string): Promise<boolean> {
  return Nodes.parse(await monitor(virsh, domain, 'query-named-block-nodes', { flat: true })).some(node => {
    const stored = new Set(node.image['format-specific']?.data.bitmaps?.map(({ name }) => name))
    return node['dirty-bitmaps'].some(({ name, persistent }) => persistent && !stored.has(name))
  })
}

/**
 * Has QEMU write new bitmaps to their files, for which the guest pauses briefly. In a live migration, libvirt sends each
 * bitmap that the target does not find in the file, even a shared one. That fails for a disk with a backing file, and
 * never ends for a large disk (ADR 176).
 */
export async function storeBitmaps(virsh: Virsh, domain: string): Promise<void> {
  if (!(await hasUnstoredBitmap(virsh, domain))) return
  await virsh.suspend(domain)
  try {
    await monitor(virsh, domain, 'blockdev-set-active', { active: false })
  } finally {
    // QEMU activates the disks again when the guest continues.
    await virsh.resume(domain)
  }
}
