import { parsers } from '../../core/parsers/index.ts'
import { rawFormatOf } from '../../model/guest/raw-user-data.rules.ts'
import { removeSeed, writeSeed } from '../../system/libvirt/libvirt-files.ts'
import { files } from '../domain-xml/spec.ts'
import type { VmSpec } from '../vm.driver.ts'
import { seedFiles } from './seed.rules.ts'
import { isoWith } from './seed-iso.rules.ts'
import { seedParser } from './user-data.parser.ts'

/** Writes the CD for cloud-init and the Ignition config, if the VM has them. */
export async function writeSeedOf({ id, config }: VmSpec): Promise<void> {
  const { cloudInit, nics } = config
  if (cloudInit === undefined) return
  const format = rawFormatOf(cloudInit)
  // Only user data that is merged has to be parsed.
  const seed =
    cloudInit.userData === '' || format !== undefined
      ? seedFiles(id, config, cloudInit)
      : await parsers.run(seedParser, { vmId: id, nics, cloudInit }, { caller: `VM ${id}` })
  await writeSeed(files.seed(id), isoWith('cidata', seed))
  // Ignition's JSON parser rejects a byte order mark.
  if (format === 'ignition') await writeSeed(files.ignition(id), Buffer.from(cloudInit.userData.replace(/^\ufeff/, '')))
  else await removeSeed(files.ignition(id))
}

export async function removeSeedOf(vmId: string): Promise<void> {
  await removeSeed(files.seed(vmId))
  await removeSeed(files.ignition(vmId))
}
