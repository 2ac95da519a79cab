import { hash } from 'node:crypto'
import { closeSync, ftruncateSync, openSync, readdirSync, readFileSync, writeFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { exec } from '../../mgmt/src/system/exec.ts'
import { sized } from './scale.ts'

export const IMAGE_BYTES = sized(1024, 32) * 2 ** 20
const DATA_BYTES = 0.75 * IMAGE_BYTES
const [BLOCK, WRITE_BYTES] = [4096, 64 * 1024]
const SLOW = { timeoutMs: 600_000 }

function* filesBelow(directory: string): Generator<string> {
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    if (entry.isDirectory()) yield* filesBelow(join(directory, entry.name))
    else if (entry.isFile()) yield join(directory, entry.name)
  }
}

/** The same disk as a raw file and as qcow2 with a dirty bitmap: this computer's programs, then free space. */
export async function backupImage(directory: string) {
  const [raw, qcow2] = [join(directory, 'vda.raw'), join(directory, 'vda.qcow2')]
  const file = openSync(raw, 'w')
  let at = 0
  for (const path of filesBelow('/usr')) {
    const bytes = readFileSync(path).subarray(0, DATA_BYTES - at)
    at += Math.ceil(writeSync(file, bytes, 0, bytes.length, at) / BLOCK) * BLOCK
    if (at >= DATA_BYTES) break
  }
  ftruncateSync(file, IMAGE_BYTES)
  closeSync(file)
  await exec('qemu-img', ['convert', '-f', 'raw', '-O', 'qcow2', raw, qcow2], SLOW)
  await exec('qemu-img', ['bitmap', '--add', qcow2, 'changed'])

  /** Overwrites 1 % at the same pseudo-random places in every run. */
  const scatterChanges = async () => {
    const other = readFileSync(process.execPath)
    const commands = Array.from({ length: Math.round(IMAGE_BYTES / 100 / WRITE_BYTES) }, (_, index) => {
      const place = hash('sha256', `${index}`, 'buffer').readUInt32BE() % (IMAGE_BYTES / WRITE_BYTES)
      const path = join(directory, `change-${index}`)
      writeFileSync(path, other.subarray(8 * index * WRITE_BYTES).subarray(0, WRITE_BYTES))
      return ['-c', `write -s ${path} ${place * WRITE_BYTES} ${WRITE_BYTES}`]
    })
    for (const [format, path] of Object.entries({ raw, qcow2 }))
      await exec('qemu-io', ['-t', 'unsafe', '-f', format, ...commands.flat(), path], SLOW)
  }
  return { raw, qcow2, scatterChanges }
}
