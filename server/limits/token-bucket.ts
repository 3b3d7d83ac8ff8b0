export { KeyedBuckets, type Rate, TokenBucket } from '../../lib/runtime/token-bucket.ts'
