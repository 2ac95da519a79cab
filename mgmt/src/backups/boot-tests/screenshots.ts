import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { makeDirectory, removeTree, replaceFile } from '../../system/files/files.ts'

export type Screenshots = ReturnType<typeof screenshotsIn>

/** The screen of the last boot test of each VM and target, on the host that ran it: too large for the store. */
export function screenshotsIn(root: string) {
  const pathOf = (targetId: string, vmId: string) => join(root, targetId, `${vmId}.png`)
  return {
    async save(targetId: string, vmId: string, png: Buffer): Promise<void> {
      await makeDirectory(join(root, targetId), 0o700)
      await replaceFile(pathOf(targetId, vmId), png, 0o600)
    },
    read: (targetId: string, vmId: string) => readFile(pathOf(targetId, vmId)).catch(() => undefined),
    forget: (targetId: string) => removeTree(join(root, targetId)),
  }
}
