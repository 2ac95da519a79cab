import { useQuery } from '@tanstack/react-query'
import {
  Activity,
  Database,
  FileSearch,
  FolderInput,
  HardDrive,
  KeyRound,
  Pencil,
  Plus,
  Trash2,
  Wrench,
} from 'lucide-react'
import { useMemo, useState } from 'react'
import { useDenied } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import type { Pool } from '../../api/types.ts'
import { PoolNotice } from '../../components/PoolNotice.tsx'
import { usePage } from '../../components/page.ts'
import { QueryError } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { DataTable } from '../../table/DataTable.tsx'
import { Button } from '../../ui/Button.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { AddDisks } from './AddDisks.tsx'
import { CephPanel } from './CephPanel.tsx'
import { CreatePool } from './CreatePool.tsx'
import { EditPool } from './EditPool.tsx'
import { hasPassphrase } from './encryption.ts'
import { ImportVolumes } from './ImportVolumes.tsx'
import { PoolKeys } from './PoolKeys.tsx'
import { poolApi } from './pool-api.ts'
import { poolColumns } from './pool-columns.tsx'
import {
  canGrow,
  canImport,
  canRecover,
  isCluster,
  offlineHosts,
  removalEffect,
  whyBusy,
  whyNotRecover,
  whyNotRemove,
} from './pool-view.ts'
import { UnlockButton, UnlockPool } from './UnlockPool.tsx'

/** Where volumes and images are stored. */
export function PoolsPage() {
  usePage('Storage pools')
  const query = useQuery(queries.pools())
  const hosts = useQuery(queries.hosts()).data
  const [panel, setPanel] = useState<Pool | 'create' | null>(null)
  const [growing, setGrowing] = useState<Pool | null>(null)
  const [importing, setImporting] = useState<Pool | null>(null)
  const [examined, setExamined] = useState<Pool | null>(null)
  const [unlocking, setUnlocking] = useState<Pool | null>(null)
  const [keysOf, setKeysOf] = useState<Pool | null>(null)
  const denied = useDenied('storage:write')
  const remove = useAction({
    title: (pool: Pool) => `Remove ${pool.name}`,
    run: (pool: Pool) => poolApi.remove(pool),
    done: (_task, pool) => `Removing ${pool.name}`,
    refresh: [['pools'], ['hosts'], ['tasks']],
  }).mutate
  const recover = useAction({
    title: (pool: Pool) => `Recover volumes in ${pool.name}`,
    run: (pool: Pool) => poolApi.recover(pool.id),
    done: (_task, pool) => `Recovering volumes in ${pool.name}`,
    refresh: [['pools'], ['tasks']],
  }).mutate
  const maintain = useAction({
    title: (pool: Pool) => `Change ${pool.name}`,
    run: (pool: Pool) => poolApi.update(pool.id, { maintenance: !pool.config.maintenance }),
    done: (pool: Pool) => `${pool.name} ${pool.config.maintenance ? 'entered' : 'exited'} maintenance mode`,
    refresh: [['pools']],
  }).mutate
  const columns = useMemo(() => {
    const askToRemove = async (pool: Pool) => {
      const yes = await confirm({
        title: `Remove ${pool.name}?`,
        message: removalEffect(pool),
        action: 'Remove',
        typeName: pool.name,
      })
      if (yes) remove(pool)
    }
    const askToRecover = async (pool: Pool) => {
      const yes = await confirm({
        title: `Recover volumes in ${pool.name}?`,
        message:
          'Unlisted volumes and images in this pool are added as "found-…" and assigned to the host you are logged in to. Nothing in the pool is deleted.',
        action: 'Recover',
        danger: false,
      })
      if (yes) recover(pool)
    }
    return poolColumns(hosts ?? [], pool => (
      <span className="flex justify-end gap-0.5">
        {isCluster(pool) && (
          <IconButton
            size="sm"
            label={`Health and disks of ${pool.name}`}
            icon={<Activity />}
            onClick={() => setExamined(pool)}
          />
        )}
        {hasPassphrase(pool) && (
          <IconButton
            size="sm"
            label={`Encryption of ${pool.name}`}
            icon={<KeyRound />}
            disabledReason={denied ?? whyNotRecover(pool)}
            onClick={() => setKeysOf(pool)}
          />
        )}
        {canGrow(pool) && (
          <IconButton
            size="sm"
            label={`Add disks to ${pool.name}`}
            icon={<HardDrive />}
            disabledReason={denied ?? whyBusy(pool)}
            onClick={() => setGrowing(pool)}
          />
        )}
        {canImport(pool) && (
          <IconButton
            size="sm"
            label={`Import volumes into ${pool.name}`}
            icon={<FolderInput />}
            disabledReason={denied ?? whyNotRecover(pool)}
            onClick={() => setImporting(pool)}
          />
        )}
        {canRecover(pool) && (
          <IconButton
            size="sm"
            label={`Recover volumes in ${pool.name}`}
            icon={<FileSearch />}
            disabledReason={denied ?? whyNotRecover(pool)}
            onClick={() => void askToRecover(pool)}
          />
        )}
        <IconButton
          size="sm"
          label={`${pool.config.maintenance ? 'Exit' : 'Enter'} maintenance mode on ${pool.name}`}
          icon={<Wrench />}
          disabledReason={denied ?? whyBusy(pool)}
          onClick={() => maintain(pool)}
        />
        <IconButton
          size="sm"
          label={`Edit ${pool.name}`}
          icon={<Pencil />}
          disabledReason={denied ?? whyBusy(pool)}
          onClick={() => setPanel(pool)}
        />
        <IconButton
          size="sm"
          label={`Remove ${pool.name}`}
          icon={<Trash2 />}
          disabledReason={denied ?? whyNotRemove(pool)}
          onClick={() => void askToRemove(pool)}
        />
      </span>
    ))
  }, [denied, hosts, maintain, recover, remove])
  if (query.isError && query.data === undefined) return <QueryError query={query} what="the storage pools" page />
  const close = () => setPanel(null)
  const create = (
    <Button variant="primary" icon={<Plus />} disabledReason={denied} onClick={() => setPanel('create')}>
      Create pool
    </Button>
  )
  const names = new Map(hosts?.map(({ id, name }) => [id, name]))
  const away = (query.data ?? []).flatMap(pool => offlineHosts(pool, names).map(problem => ({ pool, problem })))
  const troubled =
    query.data?.filter(pool => pool.state.problem !== null && !away.some(each => each.pool === pool)) ?? []
  return (
    <>
      <PageHeader title="Storage pools" actions={create} />
      {troubled.length + away.length > 0 && (
        <div className="flex flex-col gap-3 px-5 pb-4">
          {troubled.map(pool => (
            <PoolNotice
              key={pool.id}
              pool={pool}
              actions={pool.state.locked && <UnlockButton onClick={() => setUnlocking(pool)} />}
            />
          ))}
          {away.map(({ pool, problem }) => (
            <Notice key={`${pool.id} ${problem}`} tone="warn" title={`Pool ${pool.name}`}>
              {problem}
            </Notice>
          ))}
        </div>
      )}
      <DataTable<Pool>
        label="Storage pools"
        columns={columns}
        rows={query.data}
        getRowId={pool => pool.id}
        rowLabel={pool => pool.name}
        initialSort={{ id: 'name', desc: false }}
        empty={
          <EmptyState icon={<Database />} title="No storage pools" actions={create}>
            Volumes and images are stored in pools.
          </EmptyState>
        }
      />
      {panel === 'create' && <CreatePool onClose={close} />}
      {unlocking && <UnlockPool pool={unlocking} onClose={() => setUnlocking(null)} />}
      {keysOf && <PoolKeys pool={keysOf} onClose={() => setKeysOf(null)} />}
      {examined && <CephPanel pool={examined} onClose={() => setExamined(null)} />}
      {importing && <ImportVolumes pool={importing} onClose={() => setImporting(null)} />}
      {growing && <AddDisks pool={growing} onClose={() => setGrowing(null)} />}
      {panel !== null && panel !== 'create' && <EditPool pool={panel} pools={query.data} onClose={close} />}
    </>
  )
}
