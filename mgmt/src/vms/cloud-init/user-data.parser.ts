import { z } from 'zod'
import { defineParser } from '../../core/parsers/parser.ts'
import type { StoredCloudInit } from '../../model/guest/cloud-init.schema.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { seedFiles } from './seed.rules.ts'
import { userDataProblem } from './user-data/user-data.parse.ts'

/** Why cloud-init would not understand the user data. */
export const userDataParser = defineParser({
  name: 'user-data',
  group: 'documents',
  parse: userDataProblem,
  result: z.string().optional(),
})

/** The files for the guest, which merge the form with the user data. */
export const seedParser = defineParser({
  name: 'cloud-init-seed',
  group: 'documents',
  parse: ({ vmId, nics, cloudInit }: { vmId: string; nics: VmConfig['nics']; cloudInit: StoredCloudInit }) =>
    seedFiles(vmId, { nics }, cloudInit),
  result: z.record(z.string().regex(/^(meta-data|user-data|vendor-data|network-config)$/), z.string()),
})
