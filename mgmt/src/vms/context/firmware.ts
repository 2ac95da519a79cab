import { open, readFile, rename, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { promisify } from 'node:util'
import { gunzip, gzip } from 'node:zlib'
import { ApiError } from '../../core/api/errors.ts'
import type { LayerPort } from '../../storage/volumes/layer.port.ts'
import type { FirmwareFiles, VmDriver } from '../vm.driver.ts'

/** Both together: one commit takes little longer, and they have a few kilobytes. */
export const MAX_BYTES = 1024 ** 2
/** The state of a replica comes from another site. */
const MAX_UNPACKED_BYTES = 64 * 1024 ** 2

interface Packed {
  variables?: string | undefined
  tpm?: string | undefined
}
interface Parts {
  driver: Pick<VmDriver, 'saveFirmware' | 'restoreFirmware'>
  layers: Pick<LayerPort, 'statePath' | 'removeState'>
}

/** Beside the states of snapshots, which have ids of their own. */
const filesOf = ({ statePath }: Parts['layers'], vmId: string): Required<FirmwareFiles> => ({
  variables: statePath(vmId, 'firmware'),
  tpm: statePath(vmId, 'tpm'),
})

/** Undefined when there is no such file. */
export async function pack(path: string): Promise<string | undefined> {
  try {
    return (await promisify(gzip)(await readFile(path))).toString('base64')
  } catch (error) {
    // A VM with BIOS firmware has none.
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined
    throw error
  }
}

/** The UEFI variables and the state of the TPM of a VM that is off, as text. `scratchId` names the temporary files. */
export async function packFirmware({ driver, layers }: Parts, vmId: string, scratchId = vmId): Promise<Packed> {
  const files = filesOf(layers, scratchId)
  try {
    await driver.saveFirmware(vmId, files)
    const [variables, tpm] = [await pack(files.variables), await pack(files.tpm)]
    if ((variables?.length ?? 0) + (tpm?.length ?? 0) > MAX_BYTES)
      throw new ApiError('illegal_state', 'The firmware state of the VM is too large to be migrated.')
    return { ...(variables && { variables }), ...(tpm && { tpm }) }
  } finally {
    await layers.removeState(scratchId)
  }
}

/** Writes a file atomically: it is complete or absent, and on disk when this resolves. */
export async function writeWhole(path: string, content: Buffer): Promise<void> {
  const fresh = `${path}.new`
  const file = await open(fresh, 'w', 0o600)
  try {
    await file.writeFile(content)
    await file.sync()
  } finally {
    await file.close()
  }
  await rename(fresh, path)
  const directory = await open(dirname(path))
  await directory.sync().finally(() => directory.close())
}

export const unpack = async (text: string): Promise<Buffer> =>
  await promisify(gunzip)(Buffer.from(text, 'base64'), { maxOutputLength: MAX_UNPACKED_BYTES })

export async function unpackFirmware({ driver, layers }: Parts, vmId: string, packed: Packed): Promise<void> {
  const files = filesOf(layers, vmId)
  try {
    for (const part of ['variables', 'tpm'] as const) {
      const text = packed[part]
      if (text !== undefined) await writeFile(files[part], await unpack(text), { mode: 0o600 })
    }
    await driver.restoreFirmware(vmId, files)
  } finally {
    await layers.removeState(vmId)
  }
}
