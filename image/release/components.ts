import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import type { PackageNotice } from '../../mgmt/scripts/notices.ts'
import { HEAD_BYTES } from '../../mgmt/src/host/extensions/extension-file.schema.ts'
import { readAt } from '../../mgmt/src/system/files/files.ts'
import { partitionsOf, SECTOR } from '../disk-image.ts'
import { IMAGE, ROOT } from '../paths.ts'
import { program } from '../qemu/program.ts'
import type { Components, DebianPackage } from './sbom.rules.ts'

const NOTICES = '/usr/share/limiquantix/ui/notices'
/** In the first entry of a GPT, which follows the protective MBR and the header. */
const FIRST_SECTOR_AT = 2 * SECTOR + 32

function listIn<T>(file: string, offset: number, name: string): T[] {
  const read = ['/usr/bin/dump.erofs', '--cat', `--path=${NOTICES}/${name}.json`, `--offset=${offset}`, file]
  return JSON.parse(execFileSync(join(ROOT, 'scripts/tool.sh'), read, { encoding: 'utf8', maxBuffer: 2 ** 26 }))
}

/** What the built image and its extension file contain, read from their own file systems. */
export async function builtComponents(extension: string): Promise<Components> {
  const root = partitionsOf(await program('sfdisk', ['--json', IMAGE])).root.start * SECTOR
  const firstSector = Number((await readAt(extension, HEAD_BYTES + FIRST_SECTOR_AT, 8)).readBigUInt64LE())
  return {
    image: listIn<DebianPackage>(IMAGE, root, 'debian'),
    extension: listIn<DebianPackage>(extension, HEAD_BYTES + firstSector * SECTOR, 'ceph'),
    npm: ['service', 'ui', 'automation'].flatMap(name => listIn<PackageNotice>(IMAGE, root, name)),
  }
}
