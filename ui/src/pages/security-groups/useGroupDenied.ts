import { useDenied, useMayEverywhere } from '../../api/can.ts'
import type { SecurityGroup } from '../../api/types.ts'

/** Why the user cannot change a group. */
export function useGroupDenied({ config }: SecurityGroup): string | null {
  const denied = useDenied('networks:write')
  const isAdministrator = useMayEverywhere('networks:write')
  return config.mandatory && !isAdministrator ? 'Only administrators of the installation can change it' : denied
}
