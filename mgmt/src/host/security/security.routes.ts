import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import {
  BindTpm,
  ConfirmRecoveryKey,
  EnrolKeys,
  HostSecurity,
  RecoveryKey,
  RenewRecoveryKey,
} from './security.schema.ts'
import type { SecurityService } from './security.service.ts'

/** `/hosts/{id}/security`: Secure Boot, TPM, and the encryption with its keys. */
export const securityRoutes =
  (service: SecurityService): Routes =>
  api => {
    const { route } = operationsOf(api, 'hosts')

    route('GET /hosts/:id/security', {
      operationId: 'getHostSecurity',
      summary: 'Get Secure Boot, TPM and encryption of a host',
      response: HostSecurity,
      permission: 'hosts:read',
      sites: 'open',
      run: ({ id }) => service.get(id),
    })

    route('POST /hosts/:id/security/actions/bind-tpm', {
      operationId: 'bindHostTpm',
      summary: 'Bind the encryption of a host to its TPM',
      body: BindTpm,
      response: HostSecurity,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'host.bind-tpm',
      idempotent: false,
      run: ({ id, body }) => service.bindTpm(id, body.secret),
    })

    route('POST /hosts/:id/security/actions/renew-recovery-key', {
      operationId: 'renewRecoveryKey',
      summary: 'Create a new recovery key; the previous one stays valid until the new one is confirmed',
      body: RenewRecoveryKey,
      response: RecoveryKey,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'host.renew-recovery-key',
      idempotent: false,
      run: async ({ id, body, reply }) => {
        reply.header('cache-control', 'no-store')
        return await service.renewRecoveryKey(id, body.secret)
      },
    })

    route('POST /hosts/:id/security/actions/confirm-recovery-key', {
      operationId: 'confirmRecoveryKey',
      summary: 'Confirm that a recovery key was written down; removes all others',
      body: ConfirmRecoveryKey,
      response: HostSecurity,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'host.confirm-recovery-key',
      idempotent: false,
      run: ({ id, body }) => service.confirmRecoveryKey(id, body.recoveryKey),
    })

    route('POST /hosts/:id/security/actions/enrol-keys', {
      operationId: 'enrollSecureBootKeys',
      summary: 'Enroll the keys of this system in the firmware, for Secure Boot',
      body: EnrolKeys,
      response: HostSecurity,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'host.enrol-keys',
      idempotent: false,
      run: ({ id, body }) => service.enrolKeys(id, body.confirmName),
    })
  }
