import { useQuery } from '@tanstack/react-query'
import { useRef } from 'react'
import { useDenied } from '../../api/can.ts'
import { api, getTagged, type Tagged } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import type { SsoSettings, SsoUpdate } from '../../api/types.ts'
import { singleSignOn } from '../../api/user-queries.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { CopyText } from '../../ui/CopyText.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { originOf } from '../../util/paths.ts'
import { SsoForm } from './SsoForm.tsx'

const urlOf = (address: string) => `${originOf(address)}/login`

/** The provider only sends browsers back to addresses that it knows. */
function RedirectAddresses() {
  const hosts = useQuery(queries.hosts()).data ?? []
  const others = hosts.flatMap(({ state }) => state.addresses.slice(0, 1)).map(urlOf)
  const addresses = [...new Set([`${window.location.origin}/login`, ...others])]
  return (
    <Card title="Redirect URIs">
      <p className="mb-2 text-pretty text-ink-2">
        Allow these at the provider: one for each address you use to open a host.
      </p>
      <ul className="flex flex-col gap-1">
        {addresses.map(address => (
          <li key={address}>
            <CopyText text={address} label="redirect URI" wrap evident />
          </li>
        ))}
      </ul>
    </Card>
  )
}

function Provider({ settings }: { settings: Tagged<SsoSettings> }) {
  const denied = useDenied('settings:write')
  const { etag, ...current } = settings
  // ETag of the displayed values, so that changes by others are not overwritten.
  const seen = useRef(etag)
  const save = useAction<SsoUpdate, SsoSettings>({
    title: 'Single sign-on',
    quiet: true,
    run: async body => {
      const saved = await api('PUT', '/settings/single-sign-on', { body, ifMatch: seen.current })
      seen.current = (await getTagged('/settings/single-sign-on')).etag
      return saved
    },
    done: ({ enabled }) => (enabled ? 'Provider verified; users can now log in with it' : 'Turned off'),
    refresh: [singleSignOn().queryKey, queries.setup().queryKey],
  })
  const turnOff = async () => {
    const message = 'The sessions of its users end immediately. The settings are kept.'
    if (!(await confirm({ title: 'Turn off single sign-on?', message, action: 'Turn off' }))) return
    const { hasClientSecret: _, ...rest } = current
    save.mutate({ ...rest, enabled: false, clientSecret: null })
  }
  return (
    <Card
      title="OpenID Connect provider"
      actions={
        <>
          <StateBadge tone={current.enabled ? 'ok' : 'neutral'} label={current.enabled ? 'On' : 'Off'} />
          {current.enabled && (
            <Button disabledReason={denied} busy={save.isPending} onClick={() => void turnOff()}>
              Turn off
            </Button>
          )}
        </>
      }
    >
      <SsoForm settings={current} save={save.mutate} error={save.error} busy={save.isPending} denied={denied} />
    </Card>
  )
}

/** Lets users log in with an OpenID Connect provider, in addition to local passwords. */
export function SsoTab() {
  const query = useQuery(singleSignOn())
  return (
    <div className="flex max-w-180 flex-col gap-4 px-5 py-4">
      <RedirectAddresses />
      <QueryState query={query} what="the single sign-on settings">
        {settings => <Provider settings={settings} />}
      </QueryState>
    </div>
  )
}
