import { join } from 'node:path'
import { HEAD_BYTES, kernelParts } from '../../../../pxe/uki.ts'
import { readAt, replaceFile } from '../../system/files/files.ts'
import { readLive } from '../../system/machine/proc.ts'
import { runUnit } from '../../system/systemd/systemctl.ts'
import { ApiError } from '../api/errors.ts'

const COPY_MS = 300_000

/** Copies the host's kernel for a VM. A unit reads it from the boot partition, which the service must not mount. */
export async function copyRunningKernel(stateDir: string, to: string): Promise<void> {
  const [verb, place] = (await readLive()) ? ['share-live', 'installation medium'] : ['share', 'boot partition']
  await runUnit(`limiquantix-update@${verb}.service`, COPY_MS).catch(cause => {
    throw new ApiError('illegal_state', `The kernel cannot be read from the ${place}.`, { cause })
  })
  const image = join(stateDir, 'netboot/limiquantix.efi')
  const { start, bytes } = kernelParts(await readAt(image, 0, HEAD_BYTES)).kernel
  await replaceFile(to, await readAt(image, start, bytes))
}
