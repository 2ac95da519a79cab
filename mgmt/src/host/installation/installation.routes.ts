import { HostChoice } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import {
  Installation,
  InstallationAnswers,
  InstallationPlan,
  InstallationRecoveryKey,
  InstallationRequest,
} from './installation.schema.ts'
import type { InstallationService } from './installation.service.ts'

/** `/installation`: installs the live system on a disk. */
export const installationRoutes =
  (service: InstallationService): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'installation')

    route('GET /installation', {
      operationId: 'getInstallation',
      summary: 'Get the disks of this machine, and the progress of an installation',
      query: HostChoice,
      response: Installation,
      permission: 'hosts:read',
      sites: 'open',
      run: () => service.get(),
    })

    route('POST /installation/plan', {
      operationId: 'planInstallation',
      summary: 'Create an installation plan, or list what prevents it; writes nothing',
      body: InstallationAnswers,
      query: HostChoice,
      response: InstallationPlan,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'installation.plan',
      idempotent: false,
      run: ({ body }) => service.plan(body),
    })

    task('POST /installation', {
      operationId: 'startInstallation',
      summary: 'Execute a plan; restart the host afterwards',
      body: InstallationRequest,
      query: HostChoice,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'installation.start',
      idempotent: false,
      run: ({ body, by }) => service.install(body, by),
    })

    route('POST /installation/actions/take-recovery-key', {
      operationId: 'takeInstallationRecoveryKey',
      summary: 'Get the recovery key of the new installation, once',
      query: HostChoice,
      response: InstallationRecoveryKey,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'installation.take-recovery-key',
      idempotent: false,
      run: async ({ reply }) => {
        reply.header('cache-control', 'no-store')
        return await service.takeRecoveryKey()
      },
    })
  }
