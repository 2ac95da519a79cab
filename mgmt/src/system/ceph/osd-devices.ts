import { z } from 'zod'

const Metadata = z.array(
  z.object({ id: z.number(), devices: z.string().default(''), device_ids: z.string().default('') }),
)

/**
 * The physical disk of each OSD in the reply to `osd metadata`, as of its last start: the monitors keep that when the
 * disk fails. Model and serial number where it has them, because names in /dev change. Pure.
 */
export function devicesIn(reply: unknown): Map<number, string> {
  const found = new Map<number, string>()
  for (const { id, devices, device_ids } of Metadata.safeParse(reply).data ?? []) {
    // "sdb=MODEL_SERIAL", once for each path to the disk.
    const [, identity] = /=([^,]+)/.exec(device_ids) ?? []
    const [name] = devices.split(',')
    if (identity) found.set(id, identity)
    else if (name) found.set(id, `/dev/${name}`)
  }
  return found
}
