import { join } from 'node:path'
import { listNames, makeDirectory, remove, replaceFile, stream } from '../../system/files/files.ts'
import { imageVersion } from '../../system/machine/os-release.ts'
import {
  findExtension,
  locateExtension,
  mergeExtension,
  unmergeExtension,
} from '../../system/systemd/extension-unit.ts'
import type { ExtensionDriver } from './extension.driver.ts'
import { ExtensionName, ExtensionStatus } from './extension.schema.ts'
import { extensionUploads } from './extension.uploads.ts'
import { HEAD_BYTES } from './extension-file.schema.ts'

export interface LinuxExtensionOptions {
  /** Where `limiquantix-extension@.service` looks for uploaded extensions, and for what is merged at boot. */
  directory: string
  find?: typeof findExtension
  locate?: typeof locateExtension
  merge?: typeof mergeExtension
  unmerge?: typeof unmergeExtension
}

/** This machine, through `limiquantix-extension@.service`, because the service must not mount anything. */
export function createLinuxExtensionDriver(options: LinuxExtensionOptions): ExtensionDriver {
  const { directory, find = findExtension, locate = locateExtension } = options
  const { merge = mergeExtension, unmerge = unmergeExtension } = options
  const uploads = extensionUploads(directory)
  const mark = (name: string) => join(directory, `${name}.used`)
  const used = async () => {
    const names = await listNames(directory)
    return ExtensionName.options.filter(name => names.includes(`${name}.used`))
  }
  return {
    async version() {
      return (await imageVersion()) ?? ''
    },
    async read(_hostId, name) {
      const [state, version = null, bytes] = await find(name)
      return ExtensionStatus.parse({ state, version, sizeBytes: bytes === undefined ? null : Number(bytes) })
    },
    async activate(_hostId, name) {
      const wasUsed = (await used()).includes(name)
      await makeDirectory(directory, 0o700)
      await replaceFile(mark(name), '')
      try {
        await merge(name)
      } catch (error) {
        // A host that uses the extension still needs it.
        if (!wasUsed) await remove(mark(name))
        throw error
      }
    },
    async deactivate(_hostId, name) {
      await remove(mark(name))
      await unmerge(name)
    },
    used,
    receive: (_hostId, stream, keys, accept) => uploads.receive(stream, keys, accept),
    has: (_hostId, name, version) => uploads.has(name, version),
    async open(_hostId, name, version) {
      const uploaded = await uploads.open(name, version)
      if (uploaded !== undefined || version !== (await imageVersion())) return uploaded
      const place = await locate(name)
      if (place === undefined) return undefined
      const { path, first, bytes } = place
      return stream(path, first * HEAD_BYTES, (first + 1) * HEAD_BYTES + bytes - 1)
    },
  }
}
