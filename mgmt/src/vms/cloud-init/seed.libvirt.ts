import { parsers } from '../../core/parsers/index.ts'
import { writeSeed } from '../../system/libvirt/libvirt-files.ts'
import { files } from '../domain-xml/spec.ts'
import type { VmSpec } from '../vm.driver.ts'
import { seedFiles } from './seed.rules.ts'
import { isoWith } from './seed-iso.rules.ts'
import { seedParser } from './user-data.parser.ts'

/** Writes the CD for cloud-init, if the VM has one. */
export async function writeSeedOf({ id, config }: VmSpec): Promise<void> {
  const { cloudInit, nics } = config
  if (cloudInit === undefined) return
  // Without user data there is nothing to parse.
  const seed =
    cloudInit.userData === ''
      ? seedFiles(id, config, cloudInit)
      : await parsers.run(seedParser, { vmId: id, nics, cloudInit }, { caller: `VM ${id}` })
  await writeSeed(files.seed(id), isoWith('cidata', seed))
}
