import { useQuery } from '@tanstack/react-query'
import type { SecurityRecommendation } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api, getTagged } from '../../../api/client.ts'
import { withCurrent } from '../../../api/current.ts'
import { queries } from '../../../api/queries.ts'
import { securityRecommendations, securitySettings, twoFactorSettings } from '../../../api/user-queries.ts'
import { QueryState } from '../../../components/QueryState.tsx'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import { CustomerPort } from './CustomerPort.tsx'
import { RULE_TEXTS } from './rule-texts.ts'
import { TrustedProxies } from './TrustedProxies.tsx'

const REFRESH = [securitySettings().queryKey, twoFactorSettings().queryKey, queries.session().queryKey]

function setRule({ rule, isOn }: SecurityRecommendation): Promise<unknown> {
  if (rule === 'requireSecondFactor')
    return api('PUT', '/settings/two-factor', { body: { requiredFor: isOn ? 'everyone' : 'none' }, ifMatch: '*' })
  return withCurrent(
    () => getTagged('/settings/security'),
    (settings, ifMatch) => api('PUT', '/settings/security', { body: { ...settings, [rule]: isOn }, ifMatch }),
  )
}

function Rules({ rules }: { rules: readonly SecurityRecommendation[] }) {
  const denied = useDenied('settings:write')
  const save = useAction({
    title: 'Change the security settings',
    run: setRule,
    done: 'Security settings saved',
    refresh: REFRESH,
  })
  const apply = useAction({
    title: 'Apply the recommended settings',
    run: () => api('POST', '/settings/security/actions/apply-recommended'),
    done: result => {
      const left = result.rules.filter(({ isOn }) => !isOn).length
      return left === 0 ? 'All recommended settings are on' : `Applied, except for ${left} that you must prepare first`
    },
    refresh: REFRESH,
  })
  const toggle = async (recommendation: SecurityRecommendation, isOn: boolean) => {
    const { rule, obstacle } = recommendation
    const question = {
      title: `${RULE_TEXTS[rule].label}?`,
      message: `Recommended first: ${obstacle}`,
      action: 'Turn on',
    }
    if (!isOn || obstacle === null || (await confirm(question))) save.mutate({ ...recommendation, isOn })
  }
  const on = rules.filter(({ isOn }) => isOn).length
  const isAnyDue = rules.some(({ isOn, obstacle }) => !isOn && obstacle === null)
  const nothingToDo = on === rules.length ? 'All of them are on.' : 'Prepare the remaining ones first.'
  const action = (
    <Button
      variant="primary"
      busy={apply.isPending}
      disabledReason={denied ?? (isAnyDue ? null : nothingToDo)}
      onClick={() => apply.mutate()}
    >
      Apply recommended settings
    </Button>
  )
  return (
    <Card title="Recommended settings" actions={action}>
      <p className="text-ink-2">
        {on} of {rules.length} are on. All are recommended, but each can refuse an older client or script. A setting
        that could lock you out stays off until you have prepared it.
      </p>
      <ul className="mt-1 divide-y">
        {rules.map(each => (
          <li key={each.rule} className="py-3 last:pb-0">
            <Switch
              {...RULE_TEXTS[each.rule]}
              checked={each.isOn}
              disabled={denied !== null || save.isPending || apply.isPending}
              onChange={isOn => void toggle(each, isOn)}
            />
            {each.obstacle && (
              <p className="mt-1 ml-11 text-xs text-warn">
                {each.isOn ? 'No effect yet' : 'First'}: {each.obstacle}
              </p>
            )}
          </li>
        ))}
      </ul>
    </Card>
  )
}

/** The stricter rules for logins and connections, the trusted proxies, and the customer port. */
export function SecurityTab() {
  const settings = useQuery(securitySettings())
  const recommendations = useQuery({ ...securityRecommendations(), refetchOnMount: 'always' })
  return (
    <div className="flex max-w-180 flex-col gap-4 px-5 py-4">
      <QueryState query={settings} what="the security settings">
        {current => (
          <>
            <QueryState query={recommendations} what="the recommendations">
              {({ rules }) => <Rules rules={rules} />}
            </QueryState>
            <TrustedProxies current={current} />
            <CustomerPort />
          </>
        )}
      </QueryState>
    </div>
  )
}
