import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Appliance } from '../../image/qemu/appliance.ts'
import { decodePpm, type Picture } from '../lib/png.ts'
import { until } from '../lib/wait.ts'

/** The screen and keyboard of a machine in which no shell runs: in the firmware, or during a failed boot. */

/** Linux's characters have this size; the firmware's are three pixels higher. */
const [WIDTH, HEIGHT] = [8, 16]
const BRIGHT = 80

/** Each column of characters as a string, with one byte for each row of pixels. */
function columnsOf({ width, height, rgb }: Picture): string[] {
  return Array.from({ length: width / WIDTH }, (_, column) => {
    const rows = Buffer.alloc(height)
    for (let y = 0; y < height; y++) {
      let bits = 0
      for (let x = column * WIDTH; x < (column + 1) * WIDTH; x++)
        bits = (bits << 1) | Number((rgb[3 * (y * width + x) + 1] ?? 0) > BRIGHT)
      rows[y] = bits
    }
    return rows.toString('latin1')
  })
}

/** Needs no font: it looks for glyphs that repeat exactly where the letters do. That identifies a text of several words. */
function hasText(picture: Picture, text: string): boolean {
  const columns = columnsOf(picture)
  const firstUses = [...text].map(letter => text.indexOf(letter))
  for (let y = 0; y + HEIGHT <= picture.height; y++) {
    const glyphs = columns.map(column => column.slice(y, y + HEIGHT))
    const startsAt = (x: number) =>
      firstUses.every((first, at) => glyphs.indexOf(glyphs[x + at] ?? '', x) === x + first)
    if (glyphs.some((_, x) => startsAt(x))) return true
  }
  return false
}

export async function waitForDisplay(appliance: Appliance, text: string, deadlineMs = 600_000): Promise<void> {
  await using dir = await mkdtempDisposable(join(tmpdir(), 'display-'))
  const filename = join(dir.path, 'screen.ppm')
  const isShown = async () => {
    await appliance.monitor('screendump', { filename })
    return hasText(decodePpm(await readFile(filename)), text)
  }
  await until(`the screen shows "${text}"`, isShown, { deadlineMs, everyMs: 1_000 })
}

/** Presses keys, by QEMU's names for them, once the screen shows the text. */
export async function pressAt(appliance: Appliance, text: string, ...keys: string[]): Promise<void> {
  await waitForDisplay(appliance, text)
  for (const data of keys) await appliance.monitor('send-key', { keys: [{ type: 'qcode', data }] })
}
