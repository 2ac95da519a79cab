import { useMayEverywhere } from '../../api/can.ts'
import { usePage, useSearchParam } from '../../components/page.ts'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { Tabs } from '../../ui/Tabs.tsx'
import { PermissionsTab } from '../permissions/PermissionsTab.tsx'
import { AccountTab } from './AccountTab.tsx'
import { AutomationTab } from './automation/AutomationTab.tsx'
import { CertificateTab } from './CertificateTab.tsx'
import { DownloadsTab } from './DownloadsTab.tsx'
import { PrometheusTab } from './PrometheusTab.tsx'
import { LdapTab } from './providers/LdapTab.tsx'
import { SamlTab } from './providers/SamlTab.tsx'
import { SsoTab } from './providers/SsoTab.tsx'
import { SessionsTab } from './SessionsTab.tsx'
import { SecretsTab } from './secrets/SecretsTab.tsx'
import { TokensTab } from './TokensTab.tsx'
import { UsersTab } from './UsersTab.tsx'

export function SettingsPage() {
  usePage('Settings')
  const [tab, setTab] = useSearchParam('tab', 'account')
  const readable = useMayEverywhere('settings:read')
  const tabs = [
    { id: 'account', label: 'Account', content: <AccountTab /> },
    { id: 'sessions', label: 'Sessions', content: <SessionsTab /> },
    ...(readable
      ? [
          { id: 'users', label: 'Users', content: <UsersTab /> },
          { id: 'permissions', label: 'Permissions', content: <PermissionsTab /> },
          { id: 'single-sign-on', label: 'Single sign-on', content: <SsoTab /> },
          { id: 'saml', label: 'SAML', content: <SamlTab /> },
          { id: 'ldap', label: 'LDAP', content: <LdapTab /> },
          { id: 'tokens', label: 'API tokens', content: <TokensTab isPersonal={false} /> },
          { id: 'secrets', label: 'Secrets', content: <SecretsTab /> },
          { id: 'certificate', label: 'Certificate', content: <CertificateTab /> },
          { id: 'downloads', label: 'Downloads', content: <DownloadsTab /> },
          { id: 'prometheus', label: 'Prometheus', content: <PrometheusTab /> },
        ]
      : [{ id: 'tokens', label: 'API tokens', content: <TokensTab isPersonal /> }]),
    { id: 'automation', label: 'Automation', content: <AutomationTab /> },
  ]
  return (
    <>
      <PageHeader title="Settings" />
      <Tabs label="Settings" tabs={tabs} value={tab} onChange={setTab} />
    </>
  )
}
