import type { Pool } from '../../../mgmt/api-types.ts'
import { AddDisks } from '../pages/pools/AddDisks.tsx'
import { ChangeCephNetwork } from '../pages/pools/CephNetwork.tsx'
import { CephPanel } from '../pages/pools/CephPanel.tsx'
import { EditPool } from '../pages/pools/EditPool.tsx'
import { ImportProxmoxBackups } from '../pages/pools/ImportProxmoxBackups.tsx'
import { ImportVolumes } from '../pages/pools/ImportVolumes.tsx'
import { PoolKeys } from '../pages/pools/PoolKeys.tsx'
import { ReplaceDisk } from '../pages/pools/PoolMirrors.tsx'
import { UnlockPool } from '../pages/pools/UnlockPool.tsx'
import type { DialogProps } from './action.ts'

/* The dialogs of `pool-actions.ts`, loaded when the first one is opened. */

type Props = DialogProps<Pool>

export const Unlock = ({ item, onClose }: Props) => <UnlockPool pool={item} onClose={onClose} />
export const Health = ({ item, onClose }: Props) => <CephPanel pool={item} onClose={onClose} />
export const Network = ({ item, onClose }: Props) => <ChangeCephNetwork pool={item} onClose={onClose} />
export const Replace = ({ item, onClose }: Props) => <ReplaceDisk pool={item} onClose={onClose} />
export const Keys = ({ item, onClose }: Props) => <PoolKeys pool={item} onClose={onClose} />
export const Grow = ({ item, onClose }: Props) => <AddDisks pool={item} onClose={onClose} />
export const Import = ({ item, onClose }: Props) => <ImportVolumes pool={item} onClose={onClose} />
export const Proxmox = ({ item, onClose }: Props) => <ImportProxmoxBackups pool={item} onClose={onClose} />

export const Edit = ({ item, onClose }: Props) => <EditPool pool={item} onClose={onClose} />
