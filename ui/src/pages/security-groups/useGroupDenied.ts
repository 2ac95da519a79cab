import type { SecurityGroup } from '../../../../mgmt/api-types.ts'
import { useDenied, useMayEverywhere } from '../../api/can.ts'

/** Why the user cannot change a group. */
export function useGroupDenied({ config }: SecurityGroup): string | null {
  const denied = useDenied('networks:write')
  const isAdministrator = useMayEverywhere('networks:write')
  return config.mandatory && !isAdministrator ? 'Only administrators of the installation can change it' : denied
}
