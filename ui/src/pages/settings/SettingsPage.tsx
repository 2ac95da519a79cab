import type { ReactNode } from 'react'
import { useMayEverywhere } from '../../api/can.ts'
import { Redirect } from '../../components/Link.tsx'
import { usePage, useSearchParam } from '../../components/page.ts'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { SideTabs } from '../../ui/SideTabs.tsx'
import { paths } from '../../util/paths.ts'
import { visitedSite } from '../../util/visited-site.ts'
import { PermissionsTab } from '../permissions/PermissionsTab.tsx'
import { CertificateTab } from './CertificateTab.tsx'
import { DownloadsTab } from './DownloadsTab.tsx'
import { MemoryTab } from './MemoryTab.tsx'
import { PrometheusTab } from './PrometheusTab.tsx'
import { LdapTab } from './providers/LdapTab.tsx'
import { SamlTab } from './providers/SamlTab.tsx'
import { SsoTab } from './providers/SsoTab.tsx'
import { RecycleBinTab } from './RecycleBinTab.tsx'
import { SessionsTab } from './SessionsTab.tsx'
import { SecretsTab } from './secrets/SecretsTab.tsx'
import { SecurityTab } from './security/SecurityTab.tsx'
import { ACCOUNT_TABS, SETTINGS_TABS, type SettingsTab } from './settings-tabs.ts'
import { TokensTab } from './TokensTab.tsx'
import { UsersTab } from './UsersTab.tsx'

const CONTENT: Record<SettingsTab, ReactNode> = {
  users: <UsersTab />,
  permissions: <PermissionsTab />,
  sessions: <SessionsTab isPersonal={false} />,
  tokens: <TokensTab isPersonal={false} />,
  'single-sign-on': <SsoTab />,
  saml: <SamlTab />,
  ldap: <LdapTab />,
  security: <SecurityTab />,
  certificate: <CertificateTab />,
  secrets: <SecretsTab />,
  memory: <MemoryTab />,
  'recycle-bin': <RecycleBinTab />,
  downloads: <DownloadsTab />,
  prometheus: <PrometheusTab />,
}
const TABS = SETTINGS_TABS.map(tab => ({ ...tab, content: CONTENT[tab.id] }))

export function SettingsPage() {
  usePage('Settings')
  const [tab, setTab] = useSearchParam('tab', 'users')
  const readsSettings = useMayEverywhere('settings:read')
  if (!readsSettings) return <Redirect href={paths.account(ACCOUNT_TABS.find(({ id }) => id === tab)?.id)} />
  return (
    <>
      <PageHeader
        title="Settings"
        description={
          visitedSite &&
          `To change accounts, security settings and keys, or to set up Prometheus, log in at ${visitedSite} itself.`
        }
      />
      <SideTabs label="Settings" tabs={TABS} value={Object.hasOwn(CONTENT, tab) ? tab : 'users'} onChange={setTab} />
    </>
  )
}
