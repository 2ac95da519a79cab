import { accepted } from '../../core/api/accepted.ts'
import { HostChoice, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import {
  Installation,
  InstallationAnswers,
  InstallationPlan,
  InstallationRecoveryKey,
  InstallationRequest,
} from './installation.schema.ts'
import type { InstallationService } from './installation.service.ts'

const tags = ['installation']

/** `/installation`: installs the live system on a disk. */
export const installationRoutes =
  (service: InstallationService): Routes =>
  api => {
    api.get(
      '/installation',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getInstallation',
          tags,
          summary: 'Get the disks of this machine, and the progress of an installation',
          querystring: HostChoice,
          response: { 200: Installation },
        },
      },
      async () => await service.get(),
    )

    api.post(
      '/installation/plan',
      {
        config: { permission: 'settings:write', audit: 'installation.plan', idempotent: false },
        schema: {
          operationId: 'planInstallation',
          tags,
          summary: 'Create an installation plan, or list what prevents it; writes nothing',
          body: InstallationAnswers,
          querystring: HostChoice,
          response: { 200: InstallationPlan },
        },
      },
      async request => await service.plan(request.body),
    )

    api.post(
      '/installation',
      {
        config: { permission: 'settings:write', audit: 'installation.start', idempotent: false },
        schema: {
          operationId: 'startInstallation',
          tags,
          summary: 'Execute a plan; restart the host afterwards',
          body: InstallationRequest,
          querystring: HostChoice,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) =>
        accepted(reply, await service.install(request.body, { name: request.principal?.name ?? 'unknown' })),
    )

    api.post(
      '/installation/actions/take-recovery-key',
      {
        config: { permission: 'settings:write', audit: 'installation.take-recovery-key', idempotent: false },
        schema: {
          operationId: 'takeInstallationRecoveryKey',
          tags,
          summary: 'Get the recovery key of the new installation, once',
          querystring: HostChoice,
          response: { 200: InstallationRecoveryKey },
        },
      },
      async (_request, reply) => {
        reply.header('cache-control', 'no-store')
        return await service.takeRecoveryKey()
      },
    )
  }
