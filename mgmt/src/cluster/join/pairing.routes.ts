import type { Routes } from '../../core/api/http.ts'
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

const tags = ['cluster']

/**
 * Messages between hosts before they have a common certificate authority. Knowing the code gives a host a token, which
 * authenticates each message.
 */
export const pairingRoutes =
  (service: JoinService): Routes =>
  api => {
    const { partner } = service
    const config = { permission: 'public', idempotent: false } as const

    api.post(
      '/setup/actions/join',
      {
        ...PUBLIC_BODY,
        config: { ...config, audit: 'setup.join' },
        schema: {
          operationId: 'setUpHostByJoining',
          summary: 'Set up this host by joining a cluster; responds when it has joined',
          tags: ['auth'],
          body: SetupByJoining,
          response: { 200: JoinedHost },
        },
      },
      request => service.setUp(request.body, request.clientAddress),
    )

    api.post(
      '/cluster/pairing',
      {
        ...PUBLIC_BODY,
        config: { ...config, audit: 'cluster.pair' },
        schema: {
          operationId: 'startPairing',
          summary: 'Used by other hosts: prove knowledge of the code',
          tags,
          body: PairingRequest,
          response: { 200: PairingResponse },
        },
      },
      request => partner.pair(request.body, request.clientAddress),
    )

    api.post(
      '/cluster/pairing/overview',
      {
        ...PUBLIC_BODY,
        config: { ...config, audit: 'cluster.compare' },
        schema: {
          operationId: 'getPairingOverview',
          summary: 'Used by other hosts: get the names and addresses that must be unique',
          tags,
          body: PairingToken,
          response: { 200: JoinOverview },
        },
      },
      ({ body }) => partner.overview(body.token),
    )

    api.post(
      '/cluster/pairing/admission',
      {
        ...PUBLIC_BODY,
        config: { ...config, audit: 'cluster.admit' },
        schema: {
          operationId: 'getPairingAdmission',
          summary: 'Used by other hosts: get what a new member needs',
          tags,
          body: PairingToken,
          response: { 200: JoinAdmission },
        },
      },
      ({ body }) => partner.admit(body.token),
    )

    api.post(
      '/cluster/pairing/plan',
      {
        ...PUBLIC_BODY,
        config: { ...config, audit: 'cluster.plan' },
        schema: {
          operationId: 'getPairingPlan',
          summary: 'Used by other hosts: preview the changes to this host',
          tags,
          body: PairingToken,
          response: { 200: JoinPlan },
        },
      },
      ({ body }) => partner.plan(body.token),
    )

    api.post(
      '/cluster/pairing/join',
      {
        ...PUBLIC_BODY,
        config: { ...config, audit: 'cluster.join' },
        schema: {
          operationId: 'joinPairedCluster',
          summary: 'Used by other hosts: make this host join',
          tags,
          body: PairingToken,
          response: { 200: JoinedHost },
        },
      },
      ({ body }) => partner.join(body.token),
    )
  }
