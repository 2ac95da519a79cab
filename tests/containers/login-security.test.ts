import { onContainer } from './lab/suite.ts'
import { directoryLayoutsStage } from './logins/directory-layouts.ts'
import { hardeningStage } from './logins/hardening.ts'
import { samlRulesStage } from './logins/saml-rules.ts'

onContainer({
  title: 'the security of logins',
  name: 'login-security',
  browser: true,
  stages: [directoryLayoutsStage, samlRulesStage, hardeningStage],
})
