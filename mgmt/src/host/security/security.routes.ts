import { IdParams } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import {
  BindTpm,
  ConfirmRecoveryKey,
  EnrolKeys,
  HostSecurity,
  RecoveryKey,
  RenewRecoveryKey,
} from './security.schema.ts'
import type { SecurityService } from './security.service.ts'

const tags = ['hosts']

/** `/hosts/{id}/security`: Secure Boot, TPM, and the encryption with its keys. */
export const securityRoutes =
  (service: SecurityService): Routes =>
  api => {
    api.get(
      '/hosts/:id/security',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getHostSecurity',
          tags,
          summary: 'Get Secure Boot, TPM and encryption of a host',
          params: IdParams,
          response: { 200: HostSecurity },
        },
      },
      async request => await service.get(request.params.id),
    )

    api.post(
      '/hosts/:id/security/actions/bind-tpm',
      {
        config: { permission: 'settings:write', audit: 'host.bind-tpm', idempotent: false },
        schema: {
          operationId: 'bindHostTpm',
          tags,
          summary: 'Bind the encryption of a host to its TPM',
          params: IdParams,
          body: BindTpm,
          response: { 200: HostSecurity },
        },
      },
      async request => await service.bindTpm(request.params.id, request.body.secret),
    )

    api.post(
      '/hosts/:id/security/actions/renew-recovery-key',
      {
        config: { permission: 'settings:write', audit: 'host.renew-recovery-key', idempotent: false },
        schema: {
          operationId: 'renewRecoveryKey',
          tags,
          summary: 'Create a new recovery key; the previous one stays valid until the new one is confirmed',
          params: IdParams,
          body: RenewRecoveryKey,
          response: { 200: RecoveryKey },
        },
      },
      async (request, reply) => {
        reply.header('cache-control', 'no-store')
        return await service.renewRecoveryKey(request.params.id, request.body.secret)
      },
    )

    api.post(
      '/hosts/:id/security/actions/confirm-recovery-key',
      {
        config: { permission: 'settings:write', audit: 'host.confirm-recovery-key', idempotent: false },
        schema: {
          operationId: 'confirmRecoveryKey',
          tags,
          summary: 'Confirm that a recovery key was written down; removes all others',
          params: IdParams,
          body: ConfirmRecoveryKey,
          response: { 200: HostSecurity },
        },
      },
      async request => await service.confirmRecoveryKey(request.params.id, request.body.recoveryKey),
    )

    api.post(
      '/hosts/:id/security/actions/enrol-keys',
      {
        config: { permission: 'settings:write', audit: 'host.enrol-keys', idempotent: false },
        schema: {
          operationId: 'enrollSecureBootKeys',
          tags,
          summary: 'Enroll the keys of this system in the firmware, for Secure Boot',
          params: IdParams,
          body: EnrolKeys,
          response: { 200: HostSecurity },
        },
      },
      async request => await service.enrolKeys(request.params.id, request.body.confirmName),
    )
  }
