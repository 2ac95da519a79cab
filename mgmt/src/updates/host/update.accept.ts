import { ApiError } from '../../core/api/errors.ts'
import type { UpdateKeys } from '../../core/lib/signatures.ts'
import { compareVersions } from '../../core/lib/version.rules.ts'
import { HEAD_REASONS, type Manifest, readHead, totalBytes } from './bundle.format.ts'
import type { InspectedUpdate } from './update.schema.ts'

/** The requirements for an update. */
export interface UpdateTarget {
  running: string
  architecture: string
}

/** Throws when this host has no key to verify updates with. */
export function requireKeys(keys: UpdateKeys): UpdateKeys {
  if (keys.trusted.length > 0) return keys
  throw new ApiError('illegal_state', 'This host was built without a key for updates: install it from an ISO.')
}

/** Throws when an update is for another product or architecture, or already running. */
export function requireCompatible(manifest: Manifest, { running, architecture }: UpdateTarget): void {
  if (manifest.architecture !== architecture) {
    throw new ApiError(
      'verification_failed',
      `This update is for ${manifest.architecture} machines, and this host is ${architecture}.`,
    )
  }
  // The boot loader converts names to lower case, and would not find this version when it is selected.
  if (manifest.version !== manifest.version.toLowerCase()) {
    throw new ApiError(
      'verification_failed',
      `Version ${manifest.version} has capital letters, which the boot loader does not support. Build the update again as version ${manifest.version.toLowerCase()}.`,
    )
  }
  if (manifest.version === running) {
    throw new ApiError('illegal_state', `The host runs version ${running} already.`)
  }
}

/** Describes an update by its signed head. Throws if uploading the whole file would be refused. */
export function inspectHead(bytes: Buffer, keys: UpdateKeys, host: UpdateTarget): InspectedUpdate {
  const head = readHead(bytes, requireKeys(keys))
  if (head.kind === 'refused') throw new ApiError('verification_failed', HEAD_REASONS[head.reason])
  if (head.kind === 'short') {
    throw new ApiError('verification_failed', 'The file is truncated. Upload it again.')
  }
  const { manifest, headBytes } = head
  requireCompatible(manifest, host)
  return {
    version: manifest.version,
    sizeBytes: totalBytes(manifest, headBytes),
    isOlder: compareVersions(manifest.version, host.running) < 0,
  }
}
