#!/bin/sh
# Makes a newly booted test host resemble an instance of Debian's AMI, for which all of AWS is in the test network.
#   ec2-image.sh API_URL METADATA_URL INSTANCE VOLUME 'MAJOR MINOR'
set -eu
api=$1 metadata=$2 instance=$3 volume=$4 numbers=$5

mkdir -p /var/lib/cloud/data /etc/pgwatchdog
echo "$instance" >/var/lib/cloud/data/instance-id
echo "127.0.0.1 localhost $(hostname)" >/etc/hosts
# The hosts reach no package archive and no name server.
rm -f /etc/apt/sources.list /etc/apt/sources.list.d/* /etc/resolv.conf /usr/local/bin/aws

cat >/etc/pgwatchdog/pgwatchdog.conf <<END
aws_endpoint_url_ec2 = '$api'
aws_endpoint_url_sts = '$api'
aws_endpoint_url_imds = '$metadata'
END
cat >/usr/local/bin/attach-volume <<END
#!/bin/sh -e
mkdir -p /dev/disk/by-id
mknod /dev/nvme1n1 b $numbers || [ -b /dev/nvme1n1 ]
ln -sf ../../nvme1n1 /dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_vol${volume#vol-}
END
cat >/usr/local/bin/aws <<END
#!/bin/sh -e
# By default, the CLI waits only a second for its credentials, which is too short on a busy machine.
AWS_METADATA_SERVICE_TIMEOUT=30 AWS_EC2_METADATA_SERVICE_ENDPOINT=$metadata/ /usr/bin/aws --endpoint-url $api "\$@"
case \$* in *"attach-volume --volume-id $volume --instance-id $instance"*) attach-volume ;; esac
END
chmod 755 /usr/local/bin/attach-volume /usr/local/bin/aws
