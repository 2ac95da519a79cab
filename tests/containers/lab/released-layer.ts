import { cpSync, existsSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { inRepo } from '../../lib/paths.ts'
import type { Release } from '../../lib/releases.ts'
import { build } from '../../system/released-image.ts'

/** The service of a release with its scripts and units, to be laid over the image. Built unless it is cached. */
export async function releasedLayer(release: Release): Promise<string> {
  const layer = inRepo(`build/cache/layer-${release}`)
  if (existsSync(layer)) return layer
  const source = inRepo(`build/source-${release}`)
  rmSync(source, { recursive: true, force: true })
  await build(release, source, 'mgmt/scripts/build.ts')
  const overlay = join(source, 'rootfs-overlay')
  cpSync(join(source, 'build/service/limiquantixd'), join(overlay, 'usr/lib/limiquantix/limiquantixd'))
  renameSync(overlay, layer)
  rmSync(source, { recursive: true })
  return layer
}
