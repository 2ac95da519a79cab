import { samlResponseParser } from './auth/saml/response.parser.ts'
import { guessablePassword } from './auth/security/password.parser.ts'
import { serveParsers } from './core/parsers/serve.ts'
import { inspections } from './storage/content/inspections.parser.ts'
import { seedParser, userDataParser } from './vms/cloud-init/user-data.parser.ts'
import { importPlanParser, manifestParser } from './vms/import/import.parser.ts'

/** `limiquantixd parsers`: the process that the service starts in the sandbox to parse what users send. */

void serveParsers([
  ...Object.values(inspections),
  importPlanParser,
  manifestParser,
  userDataParser,
  seedParser,
  samlResponseParser,
  guessablePassword,
])
