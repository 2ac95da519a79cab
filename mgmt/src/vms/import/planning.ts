import { ApiError } from '../../core/api/errors.ts'
import type { Core, Requestor } from '../../core/api/ports.ts'
import { inTurnsByKey } from '../../core/lib/in-turn.ts'
import type { VmDescriptor } from '../../storage/content/exported-vm.rules.ts'
import { importPlanParser } from './import.parser.ts'
import { ImportChoices } from './import.schema.ts'
import type { ImportPlan } from './plan.rules.ts'

/** Each archive that is opened may start a decompressor with up to 1 GiB, so a user opens one at a time. */
export const inTurnOfUser = inTurnsByKey()

/** Has the sandbox read a descriptor, and plan its import. */
export async function planInSandbox(
  { parsers }: Pick<Core, 'parsers'>,
  { descriptor, request }: { descriptor: VmDescriptor; request: ImportChoices },
  by: Requestor,
): Promise<ImportPlan> {
  // Without the other fields of the request, which may repeat the descriptor.
  const choices = ImportChoices.strip().parse(request)
  const plan = await parsers.run(importPlanParser, { descriptor, choices }, { caller: `user ${by.name}` })
  // The user's access was checked for these networks only.
  const allowed = new Set<string | undefined>([undefined, ...Object.values(choices.networks)])
  if (plan.nics.every(({ networkId }) => allowed.has(networkId))) return plan
  throw new ApiError('internal', 'The import was planned with a network that was not chosen.')
}
