// Uses of the declarations of forms.dol that must compile, and others that must not.
import type { StandardSchemaV1 } from '@standard-schema/spec'
import { Event, Id, Payment, Setting, URL, Version, forms, type DolInput } from 'forms'
import { load } from 'forms/loader'

type Same<A, B> = [A, B] extends [B, A] ? true : false
const same = <_ extends true>() => {}

const standard: StandardSchemaV1<DolInput<typeof Id>, Id> = Id
same<Same<StandardSchemaV1.InferOutput<typeof Id>, { n: bigint }>>()
same<Same<StandardSchemaV1.InferInput<typeof Id>, { n: bigint | number }>>()
same<Same<Setting, 'Auto' | number | string[] | { low: bigint; high: bigint }>>()
same<Same<forms.Payment, Payment>>()

const result = Payment.safeCheck(null)
if (!result.success) console.log(result.error.issues[0]?.pointer)
else if (result.data.kind === 'by-invoice') same<Same<typeof result.data.days, bigint>>()
else if (result.data.kind === 'by-card') console.log(result.data.last_digits)

// Every output is an input.
Event.stringify(Event.parse(new Uint8Array()))
Setting.stringify(Setting.check(1))
Payment.stringify({ kind: 'by-invoice', to: 'a@b' })
Event.stringify({ paidWith: { kind: 'in-cash' }, 'a/b~"': true, payload: { any: [1] }, seen: 1 })
URL.stringify({ visited: new Set([new Date()]) })
const version: Version = Version.parse('a')
const id: Id = (await load()).forms.Id.check(standard)

// @ts-expect-error no such tag
Payment.stringify({ kind: 'InCash' })
// @ts-expect-error a field is missing
Payment.stringify({ kind: 'by-card' })
// @ts-expect-error the key is omitted if the value is None
Event.check(id).sentAt.ms
// @ts-expect-error the function of DOL takes no bytes
Version.parse(new Uint8Array(version.major))
// @ts-expect-error success must be tested first
Id.safeParse('').data.n
