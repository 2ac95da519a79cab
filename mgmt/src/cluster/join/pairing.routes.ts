import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { PUBLIC_BODY } from '../../core/api/public-body.ts'
import { JoinPlan, SetupByJoining } from '../cluster.schema.ts'
import {
  JoinAdmission,
  JoinedHost,
  JoinOverview,
  PairingRequest,
  PairingResponse,
  PairingToken,
} from './join.schema.ts'
import type { JoinService } from './join.service.ts'

/**
 * Messages between hosts before they have a common certificate authority. Knowing the code gives a host a token, which
 * authenticates each message.
 */
export const pairingRoutes =
  (service: JoinService): Routes =>
  api => {
    const { route } = operationsOf(api, 'cluster')

    const { partner } = service
    const config = { permission: 'public', idempotent: false } as const

    route('POST /setup/actions/join', {
      operationId: 'setUpHostByJoining',
      tags: ['auth'],
      summary: 'Set up this host by joining a cluster; responds when it has joined',
      body: SetupByJoining,
      response: JoinedHost,
      ...config,
      sites: 'closed',
      audit: 'setup.join',
      ...PUBLIC_BODY,
      run: ({ body, request }) => service.setUp(body, request.clientAddress),
    })

    route('POST /cluster/pairing', {
      operationId: 'startPairing',
      summary: 'Used by other hosts: prove knowledge of the code',
      body: PairingRequest,
      response: PairingResponse,
      ...config,
      sites: 'closed',
      audit: 'cluster.pair',
      ...PUBLIC_BODY,
      run: ({ body, request }) => partner.pair(body, request.clientAddress),
    })

    route('POST /cluster/pairing/overview', {
      operationId: 'getPairingOverview',
      summary: 'Used by other hosts: get the names and addresses that must be unique',
      body: PairingToken,
      response: JoinOverview,
      ...config,
      sites: 'closed',
      audit: 'cluster.compare',
      ...PUBLIC_BODY,
      run: ({ body }) => partner.overview(body.token),
    })

    route('POST /cluster/pairing/admission', {
      operationId: 'getPairingAdmission',
      summary: 'Used by other hosts: get what a new member needs',
      body: PairingToken,
      response: JoinAdmission,
      ...config,
      sites: 'closed',
      audit: 'cluster.admit',
      ...PUBLIC_BODY,
      run: ({ body }) => partner.admit(body.token),
    })

    route('POST /cluster/pairing/plan', {
      operationId: 'getPairingPlan',
      summary: 'Used by other hosts: preview the changes to this host',
      body: PairingToken,
      response: JoinPlan,
      ...config,
      sites: 'closed',
      audit: 'cluster.plan',
      ...PUBLIC_BODY,
      run: ({ body }) => partner.plan(body.token),
    })

    route('POST /cluster/pairing/join', {
      operationId: 'joinPairedCluster',
      summary: 'Used by other hosts: make this host join',
      body: PairingToken,
      response: JoinedHost,
      ...config,
      sites: 'closed',
      audit: 'cluster.join',
      ...PUBLIC_BODY,
      run: ({ body }) => partner.join(body.token),
    })
  }
