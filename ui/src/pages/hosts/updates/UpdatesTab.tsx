import { useQuery } from '@tanstack/react-query'
import type { Host } from '../../../../../mgmt/api-types.ts'
import { queries } from '../../../api/queries.ts'
import { QueryState } from '../../../components/QueryState.tsx'
import { LevelNotice } from '../../cluster/LevelNotice.tsx'
import { AvailableVersion } from './AvailableVersion.tsx'
import { Extensions } from './Extensions.tsx'
import { NewUpdate } from './NewUpdate.tsx'
import { LastUpdate, Versions } from './Versions.tsx'

export function UpdatesTab({ host }: { host: Host }) {
  const update = useQuery(queries.update(host.id))
  return (
    <QueryState query={update} what="the versions of this host">
      {data => (
        <div className="flex flex-col gap-4 px-5 py-4">
          <LastUpdate host={host} update={data} />
          <LevelNotice />
          <AvailableVersion />
          <div className="grid items-start gap-4 xl:grid-cols-2">
            <div className="flex flex-col gap-4">
              <Versions host={host} update={data} />
              <Extensions host={host} />
            </div>
            <NewUpdate host={host} update={data} />
          </div>
        </div>
      )}
    </QueryState>
  )
}
