import { ApiError } from '../../core/api/errors.ts'
import type { EventHub } from '../../core/events/event-hub.ts'
import { inNetworks } from '../../core/lib/ip.ts'
import type { SettingsStore } from '../settings.store.ts'
import type { TwoFactorSettings } from '../two-factor/two-factor.schema.ts'
import { obstacleTo, type Situation } from './security.rules.ts'
import { HardeningRule, type SecurityRecommendation, type SecuritySettings } from './security.schema.ts'
import type { SecurityStore } from './security.store.ts'

const HSTS = 'max-age=31536000; includeSubDomains'
const RULES = HardeningRule.options.filter(rule => rule !== 'requireSecondFactor')

/** `ip` is the address of the client, or of the proxy in front of it. */
type Connection = { readonly ip: string | undefined }

interface Parts {
  twoFactor: SettingsStore<TwoFactorSettings>
  events: EventHub
  isSelfSigned(): boolean
}

/** The stricter rules for logins and connections, and the trusted proxies. */
export function createSecurityService(store: SecurityStore, { twoFactor, events, isSelfSigned }: Parts) {
  let isTrustedProxy = inNetworks(store.current().trustedProxies)
  store.onChange(() => {
    isTrustedProxy = inNetworks(store.current().trustedProxies)
  })
  /** A proxy shows browsers a certificate of its own. */
  const hasTrustedCertificate = ({ ip }: Connection) => !isSelfSigned() || isTrustedProxy(ip ?? '')

  const settings = async (): Promise<{ settings: SecuritySettings; revision: number }> => {
    const { config, revision } = await store.get()
    const { hadStrictTransportSecurity: _, ...shown } = config
    return { settings: shown, revision }
  }
  const save = async (next: SecuritySettings, revision: number): Promise<SecuritySettings> => {
    const had = store.current().hadStrictTransportSecurity
    await store.put({ ...next, hadStrictTransportSecurity: had || next.strictTransportSecurity }, revision)
    events.resource('settings', 'security', 'updated')
    return next
  }
  const recommendations = (situation: Situation): SecurityRecommendation[] =>
    HardeningRule.options.map(rule => {
      const isOn =
        rule === 'requireSecondFactor' ? twoFactor.current().requiredFor === 'everyone' : store.current()[rule]
      // HSTS has no effect while its obstacle lasts.
      const isMoot = isOn && rule !== 'strictTransportSecurity'
      return { rule, isOn, obstacle: isMoot ? null : (obstacleTo(rule, situation)?.remedy ?? null) }
    })

  return {
    current: (): SecuritySettings => store.current(),
    onChange: store.onChange,
    isTrustedProxy: (address: string): boolean => isTrustedProxy(address),
    hasTrustedCertificate,
    settings,
    recommendations,

    /** With HSTS, browsers would not let users accept a self-signed certificate. */
    hstsHeader(request: Connection): string | undefined {
      const { strictTransportSecurity, hadStrictTransportSecurity } = store.current()
      if (!hadStrictTransportSecurity || !hasTrustedCertificate(request)) return undefined
      return strictTransportSecurity ? HSTS : 'max-age=0'
    },

    /** Throws `illegal_state` for a rule that would lock the caller out. */
    async change(next: SecuritySettings, revision: number, situation: Situation): Promise<SecuritySettings> {
      for (const rule of RULES.filter(each => next[each] && !store.current()[each])) {
        const obstacle = obstacleTo(rule, situation)
        if (obstacle?.locksOut)
          throw new ApiError('illegal_state', `This would lock you out. ${obstacle.remedy}`, { details: { rule } })
      }
      return await save(next, revision)
    },

    /** From a backup, whose users have no passwords: only `admin` can log in after it. */
    restore: (saved: SecuritySettings, revision: number) => save({ ...saved, disableAdminLogin: false }, revision),

    /** For the console menu, which is the way back in. */
    async enableAdminLogin(): Promise<void> {
      const { settings: current, revision } = await settings()
      if (current.disableAdminLogin) await save({ ...current, disableAdminLogin: false }, revision)
    },

    /** Turns on every rule that has no obstacle. */
    async applyRecommended(situation: Situation): Promise<SecurityRecommendation[]> {
      const isDue = (rule: HardeningRule) => obstacleTo(rule, situation) === undefined
      const { settings: next, revision } = await settings()
      for (const rule of RULES.filter(isDue)) next[rule] = true
      await save(next, revision)
      const policy = await twoFactor.get()
      if (isDue('requireSecondFactor') && policy.config.requiredFor !== 'everyone') {
        await twoFactor.put({ requiredFor: 'everyone' }, policy.revision)
        events.resource('settings', 'two-factor', 'updated')
      }
      return recommendations(situation)
    },
  }
}

export type SecurityService = ReturnType<typeof createSecurityService>
