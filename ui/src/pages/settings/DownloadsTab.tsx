import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { DownloadSettings } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api, type Tagged } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { Card } from '../../ui/Card.tsx'
import { Switch } from '../../ui/Switch.tsx'
import { ProxyCard } from './ProxyCard.tsx'
import { UpdateFeedCard } from './UpdateFeedCard.tsx'

function PrivateAddresses({ current }: { current: Tagged<DownloadSettings> }) {
  const denied = useDenied('settings:write')
  // Shown from the click until the saved settings are read again.
  const [chosen, setChosen] = useState<{ allow: boolean; instead: DownloadSettings }>()
  const isSaving = chosen?.instead === current
  const save = useAction({
    title: 'Change the download settings',
    run: (allowPrivateAddresses: boolean) =>
      api('PUT', '/settings/downloads', { body: { allowPrivateAddresses }, ifMatch: '*' }),
    done: 'Download settings saved',
    refresh: [['settings', 'one', 'downloads']],
  })
  return (
    <Switch
      label="Allow private addresses"
      hint="Images can then be imported from servers in your own network. Anyone who can import images can then also make the host send requests to services there that trust it."
      checked={isSaving ? chosen.allow : current.allowPrivateAddresses}
      onChange={allow => {
        setChosen({ allow, instead: current })
        save.mutate(allow, { onError: () => setChosen(undefined) })
      }}
      disabled={denied !== null || isSaving}
    />
  )
}

/** Allowed download sources, the HTTP proxy, and the update feed. */
export function DownloadsTab() {
  const query = useQuery(queries.downloadSettings())
  return (
    <div className="flex max-w-180 flex-col gap-4 px-5 py-4">
      <Card title="Image downloads">
        <QueryState query={query} what="the download settings">
          {current => <PrivateAddresses current={current} />}
        </QueryState>
      </Card>
      <ProxyCard />
      <UpdateFeedCard />
    </div>
  )
}
