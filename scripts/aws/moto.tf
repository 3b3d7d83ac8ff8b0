# Applies the module to moto, for scripts/aws/aws-check.ts.
variable "endpoint" {
  type = string
}

variable "recorder" {
  type = string
}

provider "aws" {
  region                  = "us-east-1"
  access_key              = "dummy"
  secret_key              = "dummy"
  skip_metadata_api_check = true
  s3_use_path_style       = true
  max_retries             = 3
  endpoints {
    acm            = var.endpoint
    appautoscaling = var.recorder
    ec2            = var.endpoint
    ecs            = var.endpoint
    elbv2          = var.endpoint
    iam            = var.endpoint
    logs           = var.endpoint
    s3             = var.endpoint
    sqs            = var.endpoint
    sts            = var.endpoint
    # The SDK puts the account id in front of this host name.
    s3control = replace(var.endpoint, "127.0.0.1", "localhost")
  }
}

resource "aws_vpc" "this" {
  cidr_block = "10.0.0.0/16"
}

resource "aws_subnet" "this" {
  count             = 2
  vpc_id            = aws_vpc.this.id
  availability_zone = "us-east-1a"
  cidr_block        = "10.0.${count.index}.0/24"
}

resource "aws_acm_certificate" "this" {
  domain_name       = "bids.example.org"
  validation_method = "DNS"
}

module "martillo" {
  source = "../../aws"
  fargate = {
    image              = "123456789012.dkr.ecr.us-east-1.amazonaws.com/martillo:1"
    public_url         = "https://bids.example.org"
    certificate_arn    = aws_acm_certificate.this.arn
    vpc_id             = aws_vpc.this.id
    public_subnet_ids  = [aws_subnet.this[0].id]
    private_subnet_ids = [aws_subnet.this[1].id]
    state_nodes        = ["127.0.0.1:7101", "127.0.0.1:7102"]
    monitors           = ["127.0.0.1:7201", "127.0.0.1:7202"]
    secrets = {
      MARTILLO_CLUSTER_SECRET = "arn:aws:secretsmanager:us-east-1:123456789012:secret:cluster-AbCdEf"
      MARTILLO_JWT_SECRET     = "arn:aws:secretsmanager:us-east-1:123456789012:secret:tokens-AbCdEf:jwt::"
    }
    settings = {
      MARTILLO_WEBHOOK_PRIVATE_ADDRESSES = "allow"
      MARTILLO_WEBHOOK_ATTEMPTS_MAX      = "2"
    }
  }
}

output "martillo" {
  value = module.martillo
}
