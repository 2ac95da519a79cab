import { z } from 'zod'
import { exec } from '../exec.ts'
import { readAt } from '../files/files.ts'
import { runOutside } from '../systemd/run-outside.ts'
import type { LayerFile } from './qemu-img.layers.ts'

/** qemu-img(1) for the dirty bitmaps in qcow2 files that no VM has open. */

export interface Bitmap {
  name: string
  /** It records writes, and has missed none: QEMU closed the file properly. */
  isIntact: boolean
  /** Only known while QEMU has the file open. */
  isEmpty?: boolean
}

/** A file of a backing chain. */
export interface TrackedLayer {
  /** Its path, or its block node in a running VM. */
  name: string
  sizeBytes: number
  bitmaps: Bitmap[]
}

/** Bitmaps grow with their disk. The time is enough for a SAN to fail over to another path. */
const WHILE_BUSY = { stallMs: 120_000 }

const StoredBitmap = z.object({ name: z.string(), flags: z.array(z.string()) })
const Chain = z.array(
  z.object({
    filename: z.string(),
    'virtual-size': z.number(),
    'format-specific': z.object({ data: z.object({ bitmaps: z.array(StoredBitmap).optional() }) }).optional(),
  }),
)

async function readChain({ path, format }: LayerFile) {
  const { stdout } = await exec(
    'qemu-img',
    ['info', '--backing-chain', '-f', format, '--output=json', path],
    WHILE_BUSY,
  )
  return Chain.parse(JSON.parse(stdout)).map(layer => ({
    name: layer.filename,
    sizeBytes: layer['virtual-size'],
    bitmaps: layer['format-specific']?.data.bitmaps ?? [],
  }))
}

/** The file and its backing files, top first. Fails on the image lock while a VM writes to it. */
export const storedLayers = async (file: LayerFile): Promise<TrackedLayer[]> =>
  (await readChain(file)).map(layer => ({
    ...layer,
    bitmaps: layer.bitmaps.map(({ name, flags }) => ({ name, isIntact: flags.join() === 'auto' })),
  }))

async function change(path: string, name: string, ...how: string[]): Promise<void> {
  const args = ['bitmap', ...how, '-f', 'qcow2', '--', path, name]
  // The service itself may not write to block devices.
  if (path.startsWith('/dev/'))
    await runOutside('qemu-img', args, { capabilities: ['CAP_DAC_OVERRIDE'], ...WHILE_BUSY })
  else await exec('qemu-img', args, WHILE_BUSY)
}

export const addBitmap = (path: string, name: string) => change(path, name, '--add')

export const removeBitmap = (path: string, name: string) => change(path, name, '--remove')

/** Adds the bits of the bitmap with the same name in the file `from`. */
export const mergeBitmap = (path: string, name: string, from: string) =>
  change(path, name, '--merge', name, '-F', 'qcow2', '-b', from)

/** Its lowest bit is the autoclear feature "bitmaps" of a qcow2 header. */
const BITMAPS_FLAG_AT = 95

/**
 * A crash leaves bitmaps that are useless, and that make QEMU refuse to resize the file. Those of a running VM look the
 * same, so `refuseOpen` is required where no image lock protects the file.
 */
export async function removeBrokenBitmaps(file: LayerFile, refuseOpen?: () => Promise<void>): Promise<void> {
  if (file.format !== 'qcow2') return
  const [features = 0] = await readAt(file.path, BITMAPS_FLAG_AT, 1)
  if (features % 2 === 0) return
  const [top] = await readChain(file)
  const broken = top?.bitmaps.filter(({ flags }) => flags.includes('in-use')) ?? []
  if (broken.length > 0) await refuseOpen?.()
  for (const { name } of broken) await removeBitmap(file.path, name)
}
